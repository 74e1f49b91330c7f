package harbor_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"path"
	"slices"
	"strings"
	"sync"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// apiReference is hack/harbor-openapi.yaml, against which openapi_test.go checks each request of the operator.
type apiReference struct {
	Paths      map[string]map[string]json.RawMessage
	Components struct{ Schemas map[string]apiSchema }

	// routes serves nothing. It only finds the pattern of a request, which is the key of operations.
	routes     *http.ServeMux
	operations map[string]apiOperation
}

// apiOperation is one method of one path.
type apiOperation struct {
	Parameters  []apiParameter
	RequestBody struct {
		Content map[string]struct{ Schema apiSchema }
	}
}

// apiParameter is a parameter of an operation.
type apiParameter struct{ Name string }

// apiSchema is the part of a JSON schema that requests are checked against.
type apiSchema struct {
	Ref        string `json:"$ref"`
	Type       string
	Properties map[string]apiSchema
	Items      *apiSchema
}

// harborAPI loads the reference once, with a route for each operation.
var harborAPI = sync.OnceValue(func() *apiReference {
	api := &apiReference{routes: http.NewServeMux(), operations: map[string]apiOperation{}}
	document := testfile.Text(GinkgoTB(), "../../../hack/harbor-openapi.yaml")
	Expect(yaml.Unmarshal([]byte(document), api)).To(Succeed())

	for location, methods := range api.Paths {
		delete(methods, "parameters")
		for method, text := range methods {
			var operation apiOperation
			Expect(json.Unmarshal(text, &operation)).To(Succeed())
			pattern := strings.ToUpper(method) + " " + fakeharbor.Prefix + location
			api.routes.Handle(pattern, http.NotFoundHandler())
			api.operations[pattern] = operation
		}
	}
	return api
})

// match returns the operation of a request, and what the reference does not say of it.
func (api *apiReference) match(r *http.Request) (pattern string, undescribed []string) {
	_, pattern = api.routes.Handler(r)

	// There is no route, or the mux has matched a HEAD to that of a GET.
	if !strings.HasPrefix(pattern, r.Method) {
		return "", []string{r.Method + " " + r.URL.Path}
	}

	operation := api.operations[pattern]
	for name := range r.URL.Query() {
		if !slices.Contains(operation.Parameters, apiParameter{name}) {
			undescribed = append(undescribed, pattern+"?"+name)
		}
	}

	// Harbor reads the body after this. A body that is cut short is reported below, as it is no JSON.
	text, _ := io.ReadAll(r.Body)
	r.Body = io.NopCloser(bytes.NewReader(text))

	var body any
	content, takesBody := operation.RequestBody.Content["application/json"]
	hasBody := json.Unmarshal(text, &body) == nil
	if hasBody != takesBody {
		return pattern, append(undescribed, pattern+" body")
	}
	return pattern, append(undescribed, api.undescribed(pattern+" body", body, content.Schema)...)
}

// undescribed returns the fields of a JSON value that the schema lacks, or has with another type.
func (api *apiReference) undescribed(location string, value any, schema apiSchema) []string {
	if schema.Ref != "" {
		schema = api.Components.Schemas[path.Base(schema.Ref)]
	}
	if value == nil || schema.Type == "" {
		return nil
	}

	// encoding/json decodes each type of the schema to the Go type of its example.
	example := map[string]any{
		"string":  "",
		"integer": 0.0,
		"boolean": false,
		"array":   []any{},
		"object":  map[string]any{},
	}[schema.Type]
	if fmt.Sprintf("%T", value) != fmt.Sprintf("%T", example) {
		return []string{fmt.Sprintf("%s as %T", location, value)}
	}

	var problems []string
	items, _ := value.([]any)
	for _, item := range items {
		problems = append(problems, api.undescribed(location+"[]", item, *schema.Items)...)
	}

	fields, _ := value.(map[string]any)
	for name, field := range fields {
		// An object without declared properties may have any.
		if property, known := schema.Properties[name]; known || schema.Properties == nil {
			problems = append(problems, api.undescribed(location+"."+name, field, property)...)
		} else {
			problems = append(problems, location+"."+name)
		}
	}
	return problems
}
