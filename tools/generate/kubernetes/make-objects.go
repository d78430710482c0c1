// Writes an object of every kind for the tests of src/ecosystem/kubernetes, a line each: as the API server stores it,
// and its JSON.
package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/runtime/serializer/cbor"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/client-go/kubernetes/scheme"
)

type line struct {
	Value []byte         `json:"value"`
	JSON  runtime.Object `json:"json"`
}

func main() {
	kinds := []schema.GroupVersionKind{}
	for gvk, goType := range scheme.Scheme.AllKnownTypes() {
		if _, hasMetadata := goType.FieldByName("ObjectMeta"); hasMetadata && gvk.Version != "__internal" {
			kinds = append(kinds, gvk)
		}
	}
	slices.SortFunc(kinds, func(a, b schema.GroupVersionKind) int { return strings.Compare(a.String(), b.String()) })
	f := filler{filled: map[reflect.Type]bool{}}
	out := bytes.Buffer{}
	write := func(object runtime.Object, serializer runtime.Encoder) {
		stored := bytes.Buffer{}
		check(serializer.Encode(object, &stored))
		text, err := json.Marshal(line{stored.Bytes(), object})
		check(err)
		out.Write(append(text, '\n'))
	}
	for _, gvk := range kinds {
		object, err := scheme.Scheme.New(gvk)
		check(err)
		f.fill(reflect.ValueOf(object).Elem())
		object.GetObjectKind().SetGroupVersionKind(gvk)
		write(object, protobuf.NewSerializer(scheme.Scheme, scheme.Scheme))
	}
	write(widget, cbor.NewSerializer(scheme.Scheme, scheme.Scheme))
	check(os.WriteFile(os.Args[1], out.Bytes(), 0o644))
}

// A custom resource, which may be stored as CBOR.
var widget = &unstructured.Unstructured{Object: map[string]any{
	"apiVersion": "example.com/v1",
	"kind":       "Widget",
	"metadata":   map[string]any{"name": "ä", "generation": int64(1) << 60},
	"spec": map[string]any{
		"numbers": []any{int64(-1), int64(23), int64(24), int64(300), int64(70000), 0.5, 0.1, 1e300, -1.5e-5},
		"others":  []any{true, false, nil, "", strings.Repeat("long ", 60)},
	},
}}

// Sets every field, but those of a struct only where it is met for the first time: so each is in one object, and many
// objects have empty fields.
type filler struct {
	filled map[reflect.Type]bool
	count  int
}

var moment = time.Date(2026, 12, 1, 10, 0, 0, 123456000, time.UTC)

func (f *filler) fill(v reflect.Value) {
	f.count++
	switch v.Addr().Interface().(type) {
	case *metav1.Time:
		v.Set(reflect.ValueOf(metav1.NewTime(moment.Add(time.Duration(f.count) * time.Minute))))
	case *metav1.MicroTime:
		v.Set(reflect.ValueOf(metav1.NewMicroTime(moment.Add(time.Duration(f.count) * time.Second))))
	case *metav1.Duration:
		v.Set(reflect.ValueOf(metav1.Duration{Duration: time.Duration(f.count) * 1500 * time.Millisecond}))
	case *metav1.FieldsV1:
		v.Set(reflect.ValueOf(*metav1.NewFieldsV1(`{"f:metadata":{"f:labels":{".":{}}}}`)))
	case *runtime.RawExtension:
		v.Set(reflect.ValueOf(runtime.RawExtension{Raw: []byte(`{"a":[1,2.5,"b",null]}`)}))
	case *resource.Quantity:
		v.Set(reflect.ValueOf(*resource.NewMilliQuantity(int64(f.count)*100, resource.DecimalSI)))
	case *intstr.IntOrString:
		v.Set(reflect.ValueOf([]intstr.IntOrString{intstr.FromInt32(int32(f.count)), intstr.FromString("25%")}[f.count%2]))
	case *metav1.TypeMeta:
	default:
		f.fillKind(v)
	}
}

func (f *filler) fillKind(v reflect.Value) {
	switch v.Kind() {
	case reflect.Struct:
		if f.filled[v.Type()] {
			return
		}
		f.filled[v.Type()] = true
		for i := range v.NumField() {
			f.fill(v.Field(i))
		}
	case reflect.Pointer:
		v.Set(reflect.New(v.Type().Elem()))
		// A pointer to zero is a value that was set, as in "replicas: 0".
		if f.count%3 != 0 || v.Elem().Kind() == reflect.Struct {
			f.fill(v.Elem())
		}
	case reflect.Slice:
		if v.Type().Elem().Kind() == reflect.Uint8 {
			v.SetBytes([]byte{0, byte(f.count), 0xff})
			return
		}
		v.Set(reflect.MakeSlice(v.Type(), 2, 2))
		f.fill(v.Index(0))
		f.fill(v.Index(1))
	case reflect.Map:
		element := reflect.New(v.Type().Elem()).Elem()
		f.fill(element)
		v.Set(reflect.MakeMap(v.Type()))
		v.SetMapIndex(reflect.ValueOf("a/b").Convert(v.Type().Key()), element)
		empty := reflect.Zero(element.Type())
		if element.Kind() == reflect.Slice {
			empty = reflect.MakeSlice(element.Type(), 0, 0)
		}
		v.SetMapIndex(reflect.ValueOf("1").Convert(v.Type().Key()), empty)
	case reflect.String:
		v.SetString(fmt.Sprintf("ä%d", f.count))
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Int32:
		v.SetInt(int64(-f.count))
	case reflect.Int64:
		v.SetInt(1<<60 + int64(f.count))
	case reflect.Float64:
		v.SetFloat(float64(f.count) / 8)
	default:
		panic("cannot fill " + v.Type().String())
	}
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
