/*
 * The first code of a standalone file for linux-x64, in the place of the kernel's
 * search for /lib64/ld-linux-x86-64.so.2. Where the system has glibc, /proc and
 * /dev/null it loads the system's loader, as the kernel would have. Anywhere else
 * it loads the one the file carries (carry.ts), whose calls of openat lead here,
 * so that the C library is found in the file too.
 *
 * It is compiled, together with open.c, by compile-start.mjs and kept as start.hex,
 * so that a build needs no compiler. It has no library beneath it, may use no SSE
 * registers (the callers of the hooks rely on them), and must fit in one page.
 */
#include "start.h"
#include <elf.h>
#include <sys/mman.h>

/* As much of a loader as is read before it is mapped. */
enum { HEAD = 2 * PAGE };

/* In the environment, for our variables. */
enum { PLACES = (VARIABLES + 1) & ~1 };

/* The build knows these places: the entry at 0, the hooks at 32 and 48. */
asm(".section .text.first, \"ax\"\n"
    "  xor %ebp, %ebp\n"
    "  mov %rsp, %rdi\n"
    "  and $-16, %rsp\n"
    "  sub $48, %rsp\n" /* PLACES */
    "  call begin\n"
    "  mov %rdx, %rsp\n"
    "  xor %edx, %edx\n" /* a static program calls what is there when it ends */
    "  jmp *%rax\n"
    ".org 32\n"
    "  lea open_library(%rip), %rax\n"
    "  jmp hook\n"
    ".org 48\n"
    "  lea open_file(%rip), %rax\n"
    /* Called in the place of a syscall: all but rax and r11 stay as they were, and the red zone of the caller. */
    "hook:\n"
    "  lea -128(%rsp), %rsp\n"
    "  push %rbp\n"
    "  mov %rsp, %rbp\n"
    "  push %rdi\n"
    "  push %rsi\n"
    "  push %rdx\n"
    "  push %rcx\n"
    "  push %r8\n"
    "  push %r9\n"
    "  push %r10\n"
    "  mov %r10, %rcx\n"
    "  and $-16, %rsp\n"
    "  call *%rax\n"
    "  lea -56(%rbp), %rsp\n"
    "  pop %r10\n"
    "  pop %r9\n"
    "  pop %r8\n"
    "  pop %rcx\n"
    "  pop %rdx\n"
    "  pop %rsi\n"
    "  pop %rdi\n"
    "  pop %rbp\n"
    "  lea 128(%rsp), %rsp\n"
    "  ret\n"
    ".text\n");

static int is_elf(const Elf64_Ehdr *head, long size) {
  return size >= (long)sizeof *head && *(const unsigned *)head == 0x464c457f && head->e_type == ET_DYN &&
         head->e_machine == EM_X86_64 && head->e_phentsize == sizeof(Elf64_Phdr) &&
         head->e_phoff < HEAD && head->e_phoff + head->e_phnum * sizeof(Elf64_Phdr) <= (word)size;
}

/* What else goes by the path of glibc's loader (musl's, or one that only complains) names no version of glibc. */
static int is_glibc(const char *head, long size) {
  for (long at = 0; at + 6 <= size; at++)
    if (head[at] == 'G' && head[at + 1] == 'L' && head[at + 2] == 'I' && head[at + 3] == 'B' && head[at + 4] == 'C' &&
        head[at + 5] == '_')
      return 1;
  return 0;
}

static int failed(word address) { return address > -(word)PAGE; }

static int protection(const Elf64_Phdr *segment) {
  return (segment->p_flags & PF_R ? PROT_READ : 0) | (segment->p_flags & PF_W ? PROT_WRITE : 0) |
         (segment->p_flags & PF_X ? PROT_EXEC : 0);
}

/* The address that stands for 0 in the file, or an error. */
static word map(long file, const Elf64_Ehdr *head) {
  const Elf64_Phdr *segments = (const void *)((const char *)head + head->e_phoff);
  word span = 0;
  for (int index = 0; index < head->e_phnum; index++)
    if (segments[index].p_type == PT_LOAD) span = page_end(segments[index].p_vaddr + segments[index].p_memsz);
  word base = call6(SYS_mmap, 0, span, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
  for (int index = 0; index < head->e_phnum && !failed(base); index++) {
    const Elf64_Phdr *segment = &segments[index];
    if (segment->p_type != PT_LOAD) continue;
    word skew = segment->p_vaddr % PAGE, start = base + segment->p_vaddr - skew;
    word file_end = base + segment->p_vaddr + segment->p_filesz, end = base + segment->p_vaddr + segment->p_memsz;
    word mapped = call6(SYS_mmap, start, segment->p_filesz + skew, protection(segment), MAP_PRIVATE | MAP_FIXED, file,
                        segment->p_offset - skew);
    if (failed(mapped)) return mapped;
    if (end == file_end) continue;
    for (char *zero = (char *)file_end; zero < (char *)page_end(file_end); zero++) *zero = 0;
    if (page_end(end) == page_end(file_end)) continue;
    mapped = call6(SYS_mmap, page_end(file_end), page_end(end) - page_end(file_end), protection(segment),
                   MAP_PRIVATE | MAP_FIXED | MAP_ANONYMOUS, -1, 0);
    if (failed(mapped)) return mapped;
  }
  return base;
}

static _Noreturn void give_up(const char *text) {
  call3(SYS_write, 2, text, length(text));
  for (;;) call0(SYS_exit_group, 127);
}

static int starts(const char *text, const char *start) {
  while (*start && *text == *start) text++, start++;
  return !*start;
}

enum tool { ETCDCTL, ETCDUTL, ETCD };

/* Which tool it was called as. src/standalone/main.ts decides in the same way. */
static enum tool tool(const char *path) {
  const char *name = path;
  for (; *path; path++)
    if (*path == '/') name = path + 1;
  if (!starts(name, "etcd") || starts(name, "etcdctl")) return ETCDCTL;
  return starts(name, "etcdutl") ? ETCDUTL : ETCD;
}

/* The string in the environment that sets the same variable, or this one. */
static const char *given(const char *const *environment, const char *variable) {
  for (; *environment; environment++)
    for (const char *a = *environment, *b = variable; *a == *b; a++, b++)
      if (*a == '=') return *environment;
  return variable;
}

/* Commands that the small runtime does. The first ones print little, unless they are given a range. */
static const char commands[] = "get\0put\0del\0endpoint\0version\0member\0lease\0alarm\0auth\0user\0role\0";

enum { PRINT_LITTLE = 5 };

/* The position in the list, from 1; 0 if it is not there. */
static int known_command(const char *word) {
  int position = 1;
  for (const char *name = commands; *name; name += length(name) + 1, position++)
    if (equal(word, name)) return position;
  return 0;
}

/* Whether it is a common flag whose value is the next word. */
static int takes_value(const char *word) {
  return equal(word, "--endpoints") || equal(word, "--cacert") || equal(word, "--cert") || equal(word, "--key") ||
         equal(word, "--user") || equal(word, "--command-timeout") || equal(word, "-w") || equal(word, "--write-out");
}

/*
 * Whether it may ask for help: without a command, with `help` as the first word, or --help as the last one. The small
 * runtime knows for certain, and leaves what it does not know to Bun.
 */
static int is_help(const char *const *words) {
  if (!words[1] || equal(words[1], "help")) return 1;
  while (words[1]) words++;
  return equal(*words, "--help") || equal(*words, "-h");
}

enum size { LARGE, SMALL, ONE_KEY };

/*
 * How much the command has to do. For one key, and for the health of the endpoints, Bun needs no compiler, which cannot
 * be had later. A wrong answer costs time and nothing else, so a doubtful command is large.
 */
static enum size size_of(const char *const *words) {
  int command = 0, operands = 0, is_range = 0;
  while (*++words) {
    const char *word = *words;
    if (equal(word, "--")) return LARGE;
    if (starts(word, "--pre") || starts(word, "--from")) is_range = 1; /* --prefix, --from-key */
    if (takes_value(word)) {
      if (!*++words) return LARGE;
    } else if (*word != '-') {
      if (command) operands++;
      else if (!(command = known_command(word))) return LARGE;
    }
  }
  if (!command) return LARGE;
  return command <= PRINT_LITTLE && operands <= 1 + (command == 2) && !is_range ? ONE_KEY : SMALL;
}

/* The user, or the small runtime (small-runtime/src/host.rs), wants the complete program for all commands. */
static const char complete[] = "ETCDCTL_RUNTIME=complete";

/* Libraries that the user puts before others need a program that loads libraries. */
static const char preload[] = "LD_PRELOAD=";

static int may_be_small(const char *const *environment) {
  const char *wanted = given(environment, complete);
  if (wanted == complete) return given(environment, preload) == preload; /* nothing is set */
  return !equal(wanted, complete);
}

/*
 * Adds our variables to the environment, for which the words before it move down, by an even number of places, because
 * the stack is aligned. No place may stay empty: where a variable does not apply, another is repeated, and where the user
 * has set one, it is repeated as it is. Returns the new top of the stack.
 */
static word *add_variables(word *stack, const char *const *ours, int count) {
  const char *const *environment = (const void *)(stack + 1 + stack[0] + 1);
  const char *variables[PLACES];
  for (int index = 0; index < PLACES; index++)
    variables[index] = given(environment, ours[index < count ? index : 0]);
  word *from = stack, *to = stack - PLACES;
  while (from < (word *)environment || *from) *to++ = *from++;
  for (int index = 0; index < PLACES; index++) *to++ = (word)variables[index];
  return stack - PLACES;
}

struct start {
  word entry;  /* of the loader */
  word *stack; /* its top */
};

/* What the kernel tells: pairs behind the arguments and the environment. */
static word *told_by_kernel(word *stack) {
  word *told = stack + 1 + stack[0] + 1;
  while (*told) told++;
  return told + 1;
}

static void describe(word *told, const struct program *program, word base) {
  for (; told[0] != AT_NULL; told += 2) {
    if (told[0] == AT_PHDR) told[1] = program->headers;
    if (told[0] == AT_PHNUM) told[1] = program->header_count;
    if (told[0] == AT_ENTRY) told[1] = program->entry;
    if (told[0] == AT_BASE) told[1] = base;
  }
}

/* The stack is as the kernel left it: argc, argv, the environment, and what the kernel tells. */
__attribute__((used)) struct start begin(word *stack) {
  enum tool called = stack[0] > 0 ? tool((const char *)stack[1]) : ETCD;
  if (called != ETCD) {
    const char *const *words = (const void *)(stack + 1);
    enum size size = size_of(words);
    int is_short = is_help(words) || (called == ETCDCTL && size != LARGE);
    if (settings.small.entry && is_short && may_be_small(words + stack[0] + 1)) {
      describe(told_by_kernel(stack), &settings.small, 0);
      return (struct start){settings.small.entry, stack};
    }
    stack = add_variables(stack, settings.variables, size == ONE_KEY ? VARIABLES : VARIABLES - 1);
  } else {
    stack = add_variables(stack, settings.server_variables, SERVER_VARIABLES);
  }
  word *told = told_by_kernel(stack);

  char head[HEAD];
  const Elf64_Ehdr *elf = (const void *)head;
  int whole = call3(SYS_access, "/proc/self/maps", 0, 0) == 0 && call3(SYS_access, "/dev/null", 0, 0) == 0;
  long file = whole ? open_at(AT_FDCWD, settings.loader, O_RDONLY | O_CLOEXEC, 0) : -ENOENT;
  long size = file < 0 ? 0 : call6(SYS_pread64, file, head, HEAD, 0, 0, 0);
  if (!is_elf(elf, size) || !is_glibc(head, size)) {
    if (file >= 0) call0(SYS_close, file);
    file = memory_file(settings.files[0].bytes, settings.files[0].size, O_CLOEXEC);
    size = file < 0 ? 0 : call6(SYS_pread64, file, head, HEAD, 0, 0, 0);
    if (!is_elf(elf, size))
      give_up("etcdctl: cannot start: this system has not all of glibc, /proc and /dev/null, and the kernel gives no file "
              "in memory (memfd_create) for the glibc that this program brings\n");
  }
  word base = map(file, elf);
  call0(SYS_close, file);
  if (failed(base)) give_up("etcdctl: cannot start: glibc's loader cannot be mapped; there is too little "
                            "memory (ulimit -v), or what is not on a disk may not be executed\n");

  settings.stack_end = page_end((word)told);
  describe(told, &settings.runtime, base);
  for (; told[0] != AT_NULL; told += 2) {
    /* The name by which it was called is the first thing on the stack, with a word of zeros before it. */
    if (told[0] == AT_EXECFN) settings.stack_end = page_end(told[1] + length((const char *)told[1]) + 1 + sizeof(word));
  }
  return (struct start){base + elf->e_entry, stack};
}
