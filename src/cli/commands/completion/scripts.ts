export const shells = ['bash', 'zsh', 'fish', 'powershell'] as const;
export type Shell = (typeof shells)[number];

/*
 * Each script passes the words typed so far to `<tool> __complete`. The response has one candidate
 * per line, followed by a tab and its description, and ends with a line `:<directive>`, where 4
 * means not to complete file names, and 6 also to add no space. A script that quotes what it
 * inserts sets COMP_QUOTES_WORDS, and then also gets names with spaces and other special characters.
 * COMP_COMMAND_TEXT has the aliases and functions that may apply, in bash's syntax, and then the line up to the
 * command's name. No script runs them, or any other word of the line: it runs the tool by its own name, or by a typed
 * path that ends in that name. A text that does not call the tool, such as `:`, means an unknown cluster.
 */

const bashSplit = (
  tool: string,
): string => `# Splits a command line into "words", without quotes. COMP_WORDS is of no use: bash also breaks it at = and :.
# Nothing on the line is run. $2 is the end of the line, which bash replaces with a candidate.
# Sets "kept" to the part of the last word before $2, and "quote" to the quote that is still open.
__${tool}_split() {
    local text=$1 start=$((\${#1} - \${#2})) at char word= begun= name
    local variable='^\\$([A-Za-z_][A-Za-z0-9_]*)|^\\$\\{([A-Za-z_][A-Za-z0-9_]*)\\}'
    for ((at = 0; at < \${#text}; at++)); do
        char=\${text:at:1}
        if [[ $char == "$quote" ]]; then
            quote=
        elif [[ $quote == "'" ]]; then
            word+=$char
        elif [[ $char == '\\' && ( -z $quote || \${text:at+1:1} == [\\"\\$\\\\\\\`] ) ]]; then
            at=$((at + 1))
            [[ \${text:at:1} == $'\\n' ]] && continue
            word+=\${text:at:1}
        elif [[ $char == '$' && $at -lt $start && \${text:at} =~ $variable ]]; then
            name=\${BASH_REMATCH[1]}\${BASH_REMATCH[2]}
            word+=\${!name-}
            at=$((at + \${#BASH_REMATCH[0]} - 1))
        elif [[ $quote ]]; then
            word+=$char
        elif [[ $char == [\\"\\'] ]]; then
            quote=$char
        elif [[ $char == [[:space:]] ]]; then
            [[ $begun ]] && words+=("$word")
            word= begun= kept=
            continue
        elif [[ -z $begun && $at -lt $start && \${text:at:2} == '~/' ]]; then
            word=$HOME
        else
            word+=$char
        fi
        begun=1
        ((at < start)) && kept=$word
    done
    words+=("$word")
}`;

const bash = (tool: string): string => `# bash completion for ${tool}

${bashSplit(tool)}

__${tool}_complete() {
    local words=() kept= quote= flag= typed line directive=0 name=\${COMP_LINE-$1} text
    if [[ \${COMP_LINE-} ]]; then
        __${tool}_split "\${COMP_LINE:0:COMP_POINT}" "\${2-\${COMP_WORDS[COMP_CWORD]}}"
    else
        words=("\${COMP_WORDS[@]:0:COMP_CWORD+1}")
    fi
    typed=\${words[\${#words[@]} - 1]}
    [[ $typed == -*=* ]] && flag=\${typed%%=*}=
    name=\${name%%[[:space:]]*}
    text=$(exec 2>/dev/null; alias -- "$name"; declare -f -- "$name"; [[ $name == ${tool} ]] || { alias ${tool}; declare -f ${tool}; })
    [[ $text || $name != ${tool} ]] && text+=$'\\n'$name
    # bash-completion has removed a word such as sudo from the line.
    [[ \${FUNCNAME[*]} == *command_offset* ]] && text=:
    [[ \${words[0]} == */${tool} ]] || words[0]=${tool}
    COMPREPLY=()
    while IFS= read -r line; do
        if [[ $line == :* ]]; then
            directive=\${line#:}
        elif [[ $flag$line == "$typed"* ]]; then
            line=$flag$line
            line=\${line:\${#kept}}
            case $quote in
            \\') line=\${line//\\'/\\'\\\\\\'\\'} ;;
            \\") line=\${line//\\\\/\\\\\\\\} line=\${line//\\"/\\\\\\"} line=\${line//\\$/\\\\\\$} line=\${line//\\\`/\\\\\\\`} line=\${line//\\!/\\"\\\\\\!\\"} ;;
            *) [[ $line ]] && printf -v line %q "$line" && line=\${line//\\\\,/,} ;;
            esac
            # bash closes an open quote, unless the candidate ends with that character.
            [[ $quote && $line == *"$quote" ]] && line+=$quote
            COMPREPLY+=("$line")
        fi
    done < <(COMP_COMMAND_TEXT=$text COMP_QUOTES_WORDS=1 command "\${words[0]}" __completeNoDesc "\${words[@]:1}" 2>/dev/null)
    # A user's own "complete -F" may lack "-o default". bash 3.2 has no compopt, so there that option decides.
    ((directive == 0)) && compopt -o default 2>/dev/null
    ((directive == 4)) && compopt +o default 2>/dev/null
    ((directive == 6)) && compopt -o nospace 2>/dev/null
    return 0
}

complete -o default -F __${tool}_complete ${tool}
`;

const zshSplit = (
  tool: string,
): string => `# Sets "head" to the words up to the command's name, and "args" to the complete words after it, as they were typed.
# zsh's own "words" has the aliases expanded, and lacks the variables that they set.
__${tool}_split() {
    local line=$PREBUFFER\${LBUFFER%"$PREFIX"}x opening='([$<>=][(]|\`)' at
    args=(\${(z)line})
    # An open $( makes one word of the rest of the line.
    while [[ $args[-1] == *$~opening* ]]; do
        line=\${args[-1]#*$~opening}
        args=($args[1,-2] '(' \${(z)line})
    done
    at=\${args[(I)([\\;\\|\\&]##|[\\(\\{!]|if|then|else|while|until|do)]}
    # An earlier command of the line may choose another cluster.
    [[ -z \${(M)args:#(\\;|\\&\\&|\\|\\|)} ]] || earlier=':;'
    args=($args[at+1,-2])
    for ((at = 1; at <= $#args; at++)); do
        [[ \${(Q)args[at]} == (${tool}|\${(Q)words[1]}) ]] && break
    done
    ((at > $#args)) && at=\${args[(i)^*=*]} && ((!$+aliases[$args[at]])) && at=0
    head=($args[1,at]) args=($args[at+1,-1])
    ((at > 0)) || head=(:) args=($words[2,CURRENT-1])
}`;

const zsh = (tool: string): string => `#compdef ${tool}
(( $+functions[compdef] )) || { autoload -Uz compinit && compinit -i }
compdef _${tool} ${tool}
compdef -p __${tool}_behind_alias '^${tool}'

# zsh completion for ${tool}

${zshSplit(tool)}

# With an alias such as "kubectl exec POD -- ${tool}", zsh would complete the line as a line of kubectl.
__${tool}_behind_alias() {
    local -a head args earlier
    [[ $+aliases[${tool}] == 1 && $words[1] != ${tool} ]] && __${tool}_split && [[ $head == ${tool} ]] || return
    _${tool}
    _compskip=all
}

_${tool}() {
    local word line directive=0 quote=\${compstate[quote]} text
    local -a head args earlier before candidates described match mbegin mend
    __${tool}_split
    text=$(for word in \${(u)\${=:-$head ${tool}}}; do alias -L -- $word; functions -- $word; done 2>/dev/null; print -r -- $earlier $head)
    [[ $text == ${tool} ]] && text=
    # Removes quotes, and replaces ~/ and plain variables. Nothing on the line is run.
    for word in $head[-1] $args; do
        if [[ $word == *[\\'\\\\]* ]]; then
            before+=("\${(Q)word}")
        else
            word=\${(Q)\${word/#\\~\\//\\$HOME/}}
            before+=("\${word//(#b)\\$(\\{|)([A-Za-z_][A-Za-z0-9_]#)(\\}|)/\${(P)match[2]}}")
        fi
    done
    [[ $before[1] == */${tool} ]] || before[1]=${tool}
    word=$quote$PREFIX$quote
    word=\${(Q)word}
    while IFS= read -r line; do
        case $line in
        :*) directive=\${line#:} ;;
        *$'\\t'*) described+=("\${\${\${line%%$'\\t'*}//\\\\/\\\\\\\\}//:/\\\\:}:\${line#*$'\\t'}") ;;
        *) candidates+=("$line") ;;
        esac
    done < <(COMP_COMMAND_TEXT=$text COMP_QUOTES_WORDS=1 command "\${before[1]}" __complete "\${(@)before[2,-1]}" "$word" 2>/dev/null)
    # Of --flag=value, only the value is completed.
    [[ $word == -*=* ]] && compset -P 1 '*='
    if ((directive == 6)); then
        compadd -S '' -a candidates
    elif ((\${#candidates} + \${#described} > 0)); then
        local result=1
        compadd -a candidates && result=0
        ((\${#described} > 0)) && _describe '${tool}' described && result=0
        return result
    elif ((directive != 4)); then
        _files
    fi
}

# Loaded by the completion system, the file is the function itself.
if [ "$funcstack[1]" = "_${tool}" ]; then
    _${tool}
fi
`;

const fish = (tool: string): string => `# fish completion for ${tool}

# Succeeds if the words that fish shows are all that chooses the cluster.
function __${tool}_is_whole_line
    # fish removes a word such as sudo from the line, and an earlier command may choose another cluster.
    status stack-trace | string match -q '*subcommand*'; and return 1
    test (commandline -cb | string split -n ';' | string split -n '&&' | string split -n '||' | count) -gt 1; and return 1
    # fish does not tell whether the line has a command that wraps ${tool}. Only an alias is sure to run what it wraps.
    for name in (complete | string replace -rf '^complete (\\S+) --wraps .*\\b${tool}\\b.*' '$1')
        test $name = ${tool}; or functions -Dv $name | string match -q 'alias *'; or return 1
    end
    return 0
end

function __${tool}_candidates
    set -l typed (commandline -ct)
    # Unlike commandline -o, read keeps the signs of redirections. The x stands for the word that is being typed.
    printf %sx (commandline -cp | string collect) | read -lzat words
    set -l own (commandline -opc)[1]
    set words[-1] "$typed"
    set words $words[(contains -i -- $own $words; or echo 1)..-1]
    set -lx COMP_COMMAND_TEXT
    if not __${tool}_is_whole_line
        set COMP_COMMAND_TEXT :
    else if functions -q -- $words[1]
        set -l body (functions -- $words[1] | string match -rv '^(#|function |end$)' | string replace -a '$argv' '"$@"')
        set COMP_COMMAND_TEXT (string join \\n -- "$words[1]() {" $body '}' $words[1] | string collect)
    end
    string match -q -- '*/${tool}' $words[1]; or set words[1] ${tool}
    set -l lines (command $words[1] __complete $words[2..-1] 2>/dev/null)
    # fish compares each candidate with the whole word, also after --flag=.
    set -l flag (string match -r -- '^-[^=]*=' $typed)
    string join \\n -- "$flag"(string match -v -- ':*' $lines)
    # A command without completions of its own gets file names.
    test "$lines" = :0; and complete -C "__${tool}_files $typed"
end

complete -c ${tool} -f -a '(__${tool}_candidates)'
`;

const powershell = (tool: string): string => `# powershell completion for ${tool}

Register-ArgumentCompleter -Native -CommandName '${tool}' -ScriptBlock {
    param($wordToComplete, $commandAst, $cursorPosition)

    # Returns an element of the line without its quotes. Nothing is run: a $ stands for a value that is not known.
    function valueOf($element) {
        switch ($element.GetType().Name) {
            'StringConstantExpressionAst' { return $element.Value }
            'ArrayLiteralAst' { return @($element.Elements | ForEach-Object { valueOf $_ }) -join ',' }
        }
        $element.Extent.Text -replace '(?s)^(-[^=]*=)?.*[$(@].*', '$1$$'
    }

    $elements = @($commandAst.CommandElements | Select-Object -Skip 1 | Where-Object { $_.Extent.StartOffset -lt $cursorPosition })
    $words = @($elements | ForEach-Object { valueOf $_ })
    $current = $elements | Where-Object { $_.Extent.EndOffset -ge $cursorPosition }
    if (-not $current) { $words += '' }
    $typed = $words[-1]
    $flag = [regex]::Match($typed, '^-[^=]*=').Value
    # Of a list without quotes, PowerShell replaces only the last item.
    $kept = if ($current -and $current.GetType().Name -ne 'StringConstantExpressionAst') { $typed.LastIndexOf(',') + 1 } else { 0 }

    # Before 7.3, PowerShell drops an empty argument, and the quotation marks within an argument.
    if ("$(Get-Variable PSNativeCommandArgumentPassing -ValueOnly -ErrorAction Ignore)" -notin 'Standard', 'Windows') {
        $words = @($words -replace '(?s)^(-[^=]*=)?.*".*', '$1$$' -replace '^$', '""')
    }
    $lines = @(& '${tool}' __complete @words 2>$null)
    $results = @($lines | Where-Object { $_ -notmatch '^:' } | ForEach-Object {
        $candidate, $about = $_ -split "\`t", 2
        if (-not $about) { $about = $candidate }
        if (($flag + $candidate).StartsWith($typed, [StringComparison]::Ordinal)) {
            $text = ($flag + $candidate).Substring($kept)
            if ($text -match '^@|[^\\w@%+=./:-]') {
                $text = "'" + [Management.Automation.Language.CodeGeneration]::EscapeSingleQuotedStringContent($text) + "'"
            }
            [Management.Automation.CompletionResult]::new($text, $candidate, 'ParameterValue', $about)
        }
    })
    if ($results) { return $results }
    # Without a result, PowerShell offers file names, except after a flag's equals sign.
    if ($lines -contains ':4') { return '' }
    if ($flag -and -not $kept) {
        [Management.Automation.CompletionCompleters]::CompleteFilename($typed.Substring($flag.Length)) | ForEach-Object {
            [Management.Automation.CompletionResult]::new($flag + $_.CompletionText, $_.ListItemText, 'ParameterValue', $_.ToolTip)
        }
    }
}
`;

/** The completion script for each shell, by tool name. */
export const completionScripts: Readonly<Record<Shell, (tool: string) => string>> = { bash, zsh, fish, powershell };
