// Merges the releases into one table. Types get renamed, so they are matched by the path of field numbers from a kind.
package main

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// The first and the last release.
type span struct{ first, last int }

type mergedField struct {
	field
	span
}

type mergedType struct {
	span
	fields []*mergedField
}

type mergedKind struct {
	kind
	span
}

type table struct {
	types map[string]*mergedType
	kinds map[string]*mergedKind
}

func newTable() table {
	return table{map[string]*mergedType{}, map[string]*mergedKind{}}
}

// Adds a release that is older than all releases in the table.
func (t table) add(r release) {
	seen := map[[2]string]bool{}
	for _, k := range r.kinds {
		name := k.pkg + "." + k.name
		if t.kinds[name] == nil {
			t.kinds[name] = &mergedKind{k, span{last: r.minor}}
		}
		t.kinds[name].first = r.minor
		t.merge(r, name, name, seen)
	}
}

// Merges the release's type `from` into the table's type `into`.
func (t table) merge(r release, into, from string, seen map[[2]string]bool) {
	if seen[[2]string{into, from}] {
		return
	}
	seen[[2]string{into, from}] = true
	if t.types[into] == nil {
		t.types[into] = &mergedType{span: span{last: r.minor}}
	}
	merged := t.types[into]
	merged.first = r.minor
	for _, f := range r.fields(from) {
		at := slices.IndexFunc(merged.fields, func(known *mergedField) bool { return known.number == f.number })
		if at < 0 {
			at = len(merged.fields)
			merged.fields = append(merged.fields, &mergedField{f, span{last: r.minor}})
		}
		known := merged.fields[at]
		if known.name != f.name || known.shape != f.shape || known.plain != f.plain {
			fmt.Printf("1.%d: %s.%s had the number of %s\n", r.minor, from, f.name, known.name)
			continue
		}
		known.first = r.minor
		if f.message != "" {
			t.merge(r, known.message, f.message, seen)
		}
	}
}

func (t table) lines(known span) []string {
	kinds := map[string][]string{}
	for _, k := range t.kinds {
		served := k.span
		if k.removed != 0 {
			served.last = min(served.last, k.removed-1)
		}
		line := "= " + k.apiVersion + " " + k.pkg
		kinds[line] = append(kinds[line], k.name+served.textWithin(known))
	}
	lines := []string{}
	for line, names := range kinds {
		slices.Sort(names)
		lines = append(lines, line+" "+strings.Join(names, " "))
	}
	for name, merged := range t.types {
		line := name
		for _, f := range merged.fields {
			line += " " + f.text(name) + f.textWithin(merged.span)
		}
		lines = append(lines, line)
	}
	slices.Sort(lines)
	return lines
}

func (f field) text(parent string) string {
	pkg := parent[:strings.LastIndex(parent, ".")+1]
	text := f.name + "=" + f.number + ":" + f.shape + f.plain + strings.TrimPrefix(f.message, pkg)
	if f.omitsZero {
		text += "?"
	}
	return text
}

func (s span) textWithin(whole span) string {
	if s == whole {
		return ""
	}
	bound := func(own, outer int) string {
		if own == outer {
			return ""
		}
		return strconv.Itoa(own)
	}
	return "~" + bound(s.first, whole.first) + "-" + bound(s.last, whole.last)
}
