// Writes the table from which src/kubernetes decodes Kubernetes' protobuf objects: see docs/internals/releasing.md.
package main

import (
	"fmt"
	"os"
	"reflect"
	"runtime/debug"
	"slices"
	"sort"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"
)

const head = `// Made by tools/generate/kubernetes/make-schema.go from k8s.io/api %[1]s (Apache-2.0, see NOTICE). Not to be edited.
/* oxlint-disable max-lines */

/** The Kubernetes release whose kinds and fields are in the table. */
export const kubernetesVersion = '%[2]s';

/**
 * Kinds: "= apiVersion package kind...". Types: "package.Type field=number:type...", a type of the same package without
 * its package. s string, y bytes, b bool, i int32, l int64, f double, e a message with a list of strings, @ a type with
 * a JSON form of its own. Before a type: * list, %% map by string, < its fields belong to the parent. ? after it: the
 * zero value is left out.
 */
export const schemaText = ` + "`\n%[3]s`;\n"

// JSON forms that the structs do not tell.
var special = map[string]string{
	"k8s.io/apimachinery/pkg/util/intstr.IntOrString": "@intOrString",
	"k8s.io/apimachinery/pkg/api/resource.Quantity":   "@quantity",
	"k8s.io/apimachinery/pkg/apis/meta/v1.Time":       "@time",
	"k8s.io/apimachinery/pkg/apis/meta/v1.MicroTime":  "@microTime",
	"k8s.io/apimachinery/pkg/apis/meta/v1.Duration":   "@duration",
	"k8s.io/apimachinery/pkg/apis/meta/v1.FieldsV1":   "@json",
	"k8s.io/apimachinery/pkg/runtime.RawExtension":    "@json",
}

var scalars = map[reflect.Kind]string{
	reflect.String: "s", reflect.Bool: "b", reflect.Int32: "i", reflect.Int64: "l", reflect.Float64: "f",
}

// Types and their fields, by name.
type table map[string]string

func main() {
	t := table{}
	kinds := map[string][]string{}
	for gvk, goType := range scheme.Scheme.AllKnownTypes() {
		if !isStored(gvk, goType) {
			continue
		}
		t.add(goType)
		if goType.Name() != gvk.Kind {
			panic("the kind " + gvk.String() + " is not named as its type")
		}
		line := "= " + gvk.GroupVersion().String() + " " + packageOf(goType)
		kinds[line] = append(kinds[line], gvk.Kind)
	}
	lines := []string{}
	for line, names := range kinds {
		sort.Strings(names)
		lines = append(lines, line+" "+strings.Join(names, " "))
	}
	for name, fields := range t {
		lines = append(lines, name+fields)
	}
	sort.Strings(lines)
	version := moduleVersion("k8s.io/api")
	minor := "1." + strings.Split(version, ".")[1]
	text := fmt.Sprintf(head, version, minor, strings.Join(lines, "\n")+"\n")
	if err := os.WriteFile(os.Args[1], []byte(text), 0o644); err != nil {
		panic(err)
	}
}

// Lists and the options of requests have no ObjectMeta, and are never stored.
func isStored(gvk schema.GroupVersionKind, t reflect.Type) bool {
	_, hasMetadata := t.FieldByName("ObjectMeta")
	return gvk.Version != "__internal" && hasMetadata
}

func packageOf(t reflect.Type) string {
	path := strings.TrimPrefix(t.PkgPath(), "k8s.io/api/")
	return strings.TrimPrefix(path, "k8s.io/apimachinery/pkg/apis/")
}

// Adds a struct and all that it contains.
func (t table) add(s reflect.Type) {
	name := packageOf(s) + "." + s.Name()
	if _, known := t[name]; known {
		return
	}
	t[name] = ""
	fields := ""
	for i := range s.NumField() {
		f := s.Field(i)
		if tag := f.Tag.Get("protobuf"); tag != "" && tag != "-" {
			fields += " " + t.field(packageOf(s), f, strings.Split(tag, ",")[1])
		}
	}
	t[name] = fields
}

func (t table) field(pkg string, f reflect.StructField, number string) string {
	json := strings.Split(f.Tag.Get("json"), ",")
	code := t.code(pkg, f.Type)
	if json[0] == "" {
		code = "<" + code
	}
	if slices.Contains(json, "omitempty") && scalars[f.Type.Kind()] != "" {
		code += "?"
	}
	return json[0] + "=" + number + ":" + code
}

func (t table) code(pkg string, f reflect.Type) string {
	switch f.Kind() {
	case reflect.Pointer:
		return t.code(pkg, f.Elem())
	case reflect.Map:
		return "%" + t.code(pkg, f.Elem())
	case reflect.Slice:
		if f.Elem().Kind() == reflect.Uint8 {
			return "y"
		}
		// Protobuf has no name for a list, so such a type is a message.
		if f.Name() != "" && f.Elem().Kind() == reflect.String {
			return "e"
		}
		return "*" + t.code(pkg, f.Elem())
	case reflect.Struct:
		if code, ok := special[f.PkgPath()+"."+f.Name()]; ok {
			return code
		}
		t.add(f)
		if packageOf(f) == pkg {
			return f.Name()
		}
		return packageOf(f) + "." + f.Name()
	}
	code, ok := scalars[f.Kind()]
	if !ok {
		panic("no code for " + f.String())
	}
	return code
}

func moduleVersion(path string) string {
	info, _ := debug.ReadBuildInfo()
	for _, m := range info.Deps {
		if m.Path == path {
			return m.Version
		}
	}
	panic("built without " + path)
}
