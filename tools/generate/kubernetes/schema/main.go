// Writes the table from which src/ecosystem/kubernetes decodes Kubernetes' protobuf objects: see docs/internals/releasing.md.
package main

import (
	"fmt"
	"os"
	"strings"
)

// One version of k8s.io/api for each release, without gaps, the newest first. Patch releases have the same fields.
var versions = strings.Fields(`
	v0.38.0 v0.37.4 v0.36.8 v0.35.12 v0.34.13 v0.33.13 v0.32.13 v0.31.14 v0.30.14 v0.29.15 v0.28.15 v0.27.4
	v0.26.9 v0.25.9 v0.24.3 v0.23.16 v0.22.5 v0.21.1 v0.20.6 v0.19.16 v0.18.8 v0.17.5 v0.16.15`)

const head = `// Made by tools/generate/kubernetes/schema from k8s.io/api %[1]s to %[2]s (Apache-2.0, see NOTICE). Not to be edited.
/* oxlint-disable max-lines */

/** The Kubernetes releases whose kinds and fields are in the table. 16 stands for 1.16. */
export const knownReleases = { first: %[3]d, last: %[4]d } as const;

/**
 * Kinds: "= apiVersion package kind...". Types: "package.Type field=number:type...", a type of the same package without
 * its package. s string, y bytes, b bool, i int32, l int64, f double, e a message with a list of strings, @ a type with
 * a JSON form of its own. Before a type: * list, %% map by string, < its fields belong to the parent. ? after it: the
 * zero value is left out. ~first-last at the end: the releases that serve the kind, or in which the field's type has
 * the field. A bound is missing if it excludes nothing.
 */
export const schemaText = ` + "`\n%[5]s\n`;\n"

func main() {
	oldest, newest := versions[len(versions)-1], versions[0]
	t := newTable()
	for _, version := range versions {
		t.add(readRelease(version))
	}
	known := span{minorOf(oldest), minorOf(newest)}
	text := fmt.Sprintf(head, oldest, newest, known.first, known.last, strings.Join(t.lines(known), "\n"))
	check(os.WriteFile(os.Args[1], []byte(text), 0o644))
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
