// Reads the kinds and types of one release from its source. A Go program can link only one version of a module, so
// reflection would not do.
package main

import (
	"encoding/json"
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// JSON forms that the structs do not tell.
var special = map[string]string{
	"k8s.io/apimachinery/pkg/util/intstr.IntOrString": "@intOrString",
	"k8s.io/apimachinery/pkg/api/resource.Quantity":   "@quantity",
	"k8s.io/apimachinery/pkg/runtime.RawExtension":    "@json",
	"meta/v1.Time":      "@time",
	"meta/v1.MicroTime": "@microTime",
	"meta/v1.Duration":  "@duration",
	"meta/v1.FieldsV1":  "@json",
}

var scalars = map[string]string{
	"string": "s", "bool": "b", "int32": "i", "int64": "l", "float64": "f",
	"k8s.io/apimachinery/pkg/types.UID": "s", "k8s.io/apimachinery/pkg/types.NodeName": "s",
}

// These groups describe requests to webhooks and the discovery, and are never stored.
var unstored = []string{"admission", "apidiscovery", "imagepolicy"}

type release struct {
	minor int
	// By name with package, such as "core/v1.PodSpec".
	types map[string]declaration
	kinds []kind
}

type kind struct {
	apiVersion, pkg, name string
	// The first release that no longer serves the kind, or 0.
	removed int
}

type declaration struct {
	pkg     string
	imports map[string]string
	expr    ast.Expr
}

type field struct {
	name, number string
	// "*" for a list, "%" for a map, "<" for an embedded message.
	shape string
	// Either the code of a plain type, or the name of a struct.
	plain, message string
	omitsZero      bool
}

func minorOf(version string) int {
	minor, err := strconv.Atoi(strings.Split(version, ".")[1])
	check(err)
	return minor
}

func download(module string) string {
	command := exec.Command("go", "mod", "download", "-json", module)
	// In this module's folder, go would add the version to go.sum.
	command.Dir = os.TempDir()
	out, err := command.Output()
	if err != nil {
		panic(string(out))
	}
	var result struct{ Dir string }
	check(json.Unmarshal(out, &result))
	return result.Dir
}

func readRelease(version string) release {
	r := release{minor: minorOf(version), types: map[string]declaration{}}
	r.readTypes("meta/v1", download("k8s.io/apimachinery@"+version)+"/pkg/apis/meta/v1")
	root := download("k8s.io/api@" + version)
	registers, err := filepath.Glob(root + "/*/*/register.go")
	check(err)
	for _, register := range registers {
		folder := filepath.Dir(register)
		pkg := strings.TrimPrefix(folder, root+"/")
		r.readTypes(pkg, folder)
		if !slices.Contains(unstored, filepath.Dir(pkg)) {
			r.readKinds(pkg, folder)
		}
	}
	return r
}

func (r *release) readTypes(pkg, folder string) {
	paths, err := filepath.Glob(folder + "/*.go")
	check(err)
	for _, path := range paths {
		if strings.Contains(filepath.Base(path), "generated") || strings.HasSuffix(path, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, nil, parser.SkipObjectResolution)
		check(err)
		imports := importsOf(file)
		ast.Inspect(file, func(node ast.Node) bool {
			if spec, ok := node.(*ast.TypeSpec); ok {
				r.types[pkg+"."+spec.Name.Name] = declaration{pkg, imports, spec.Type}
			}
			_, isFunction := node.(*ast.FuncDecl)
			return !isFunction
		})
	}
}

func importsOf(file *ast.File) map[string]string {
	imports := map[string]string{}
	for _, spec := range file.Imports {
		path := strings.Trim(spec.Path.Value, `"`)
		name := filepath.Base(path)
		if spec.Name != nil {
			name = spec.Name.Name
		}
		imports[name] = strings.TrimPrefix(strings.TrimPrefix(path, "k8s.io/api/"), "k8s.io/apimachinery/pkg/apis/")
	}
	return imports
}

var (
	groupName  = regexp.MustCompile(`GroupName += "(.*)"`)
	registered = regexp.MustCompile(`&(\w+)\{\}`)
	removal    = regexp.MustCompile(`\*(\w+)\) APILifecycleRemoved\(\).*\n\treturn 1, (\d+)`)
)

func (r *release) readKinds(pkg, folder string) {
	register, err := os.ReadFile(folder + "/register.go")
	check(err)
	apiVersion := strings.TrimPrefix(string(groupName.FindSubmatch(register)[1])+"/"+filepath.Base(pkg), "/")
	// Stable versions, and releases before 1.19, lack this file.
	lifecycle, _ := os.ReadFile(folder + "/zz_generated.prerelease-lifecycle.go")
	removed := map[string]int{}
	for _, match := range removal.FindAllStringSubmatch(string(lifecycle), -1) {
		removed[match[1]], _ = strconv.Atoi(match[2])
	}
	for _, match := range registered.FindAllStringSubmatch(string(register), -1) {
		// Lists and the options of requests have no ObjectMeta, and are never stored.
		hasMetadata := func(f field) bool { return f.message == "meta/v1.ObjectMeta" }
		object := field{}
		r.describeNamed(&object, pkg+"."+match[1])
		if slices.ContainsFunc(r.fields(object.message), hasMetadata) {
			r.kinds = append(r.kinds, kind{apiVersion, pkg, match[1], removed[match[1]]})
		}
	}
}

func (r release) fields(message string) []field {
	d := r.types[message]
	fields := []field{}
	for _, source := range d.expr.(*ast.StructType).Fields.List {
		if source.Tag == nil {
			continue
		}
		tag := reflect.StructTag(strings.Trim(source.Tag.Value, "`"))
		protobuf, options := tag.Get("protobuf"), strings.Split(tag.Get("json"), ",")
		if protobuf == "" || protobuf == "-" {
			continue
		}
		f := field{name: options[0], number: strings.Split(protobuf, ",")[1]}
		r.describe(&f, d, source.Type)
		_, isPointer := source.Type.(*ast.StarExpr)
		isScalar := f.shape == "" && len(f.plain) == 1 && strings.Contains("sbilf", f.plain)
		f.omitsZero = slices.Contains(options[1:], "omitempty") && isScalar && !isPointer
		if f.name == "" {
			f.shape = "<"
		}
		fields = append(fields, f)
	}
	return fields
}

// Sets the shape and the type of a field.
func (r release) describe(f *field, in declaration, expr ast.Expr) {
	switch e := expr.(type) {
	case *ast.StarExpr:
		r.describe(f, in, e.X)
	case *ast.MapType:
		f.shape += "%"
		r.describe(f, in, e.Value)
	case *ast.ArrayType:
		if isIdent(e.Elt, "byte") {
			f.plain = "y"
			return
		}
		f.shape += "*"
		r.describe(f, in, e.Elt)
	case *ast.SelectorExpr:
		r.describeNamed(f, in.imports[e.X.(*ast.Ident).Name]+"."+e.Sel.Name)
	case *ast.Ident:
		if f.plain = scalars[e.Name]; f.plain == "" {
			r.describeNamed(f, in.pkg+"."+e.Name)
		}
	default:
		panic("no code for the field " + f.name + " in " + in.pkg)
	}
}

func (r release) describeNamed(f *field, name string) {
	if f.plain = special[name] + scalars[name]; f.plain != "" {
		return
	}
	d, ok := r.types[name]
	if !ok {
		panic("no type " + name)
	}
	if _, isStruct := d.expr.(*ast.StructType); isStruct {
		f.message = name
	} else if list, isList := d.expr.(*ast.ArrayType); isList && isIdent(list.Elt, "string") {
		// Protobuf has no name for a list, so such a type is a message.
		f.plain = "e"
	} else {
		r.describe(f, d, d.expr)
	}
}

func isIdent(expr ast.Expr, name string) bool {
	ident, ok := expr.(*ast.Ident)
	return ok && ident.Name == name
}
