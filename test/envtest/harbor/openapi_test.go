package harbor_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path"
	"slices"
	"strings"
	"sync"

	. "github.com/onsi/ginkgo/v2"
	"github.com/onsi/ginkgo/v2/types"
	. "github.com/onsi/gomega"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/testing/fakeharbor"
	"github.com/portcullis-operator/portcullis/internal/testing/spec"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

type apiSchema struct {
	Ref        string `json:"$ref"`
	Type       string
	Properties map[string]apiSchema
	Items      *apiSchema
}

type apiParameter struct{ Name string }

type apiOperation struct {
	Parameters  []apiParameter
	RequestBody struct {
		Content map[string]struct{ Schema apiSchema }
	}
}

// apiReference is hack/harbor-openapi.yaml.
type apiReference struct {
	Paths      map[string]map[string]json.RawMessage
	Components struct{ Schemas map[string]apiSchema }

	routes     *http.ServeMux
	operations map[string]apiOperation
}

var harborAPI = sync.OnceValue(func() *apiReference {
	api := &apiReference{routes: http.NewServeMux(), operations: map[string]apiOperation{}}
	Expect(yaml.Unmarshal([]byte(testfile.Text(GinkgoTB(), "../../../hack/harbor-openapi.yaml")), api)).To(Succeed())
	for at, methods := range api.Paths {
		delete(methods, "parameters")
		for method, text := range methods {
			var operation apiOperation
			Expect(json.Unmarshal(text, &operation)).To(Succeed())
			pattern := strings.ToUpper(method) + " " + fakeharbor.Prefix + at
			api.routes.Handle(pattern, http.NotFoundHandler())
			api.operations[pattern] = operation
		}
	}
	return api
})

// match returns the operation of a request, and what the reference does not say of it.
func (api *apiReference) match(r *http.Request) (pattern string, undescribed []string) {
	if _, pattern = api.routes.Handler(r); !strings.HasPrefix(pattern, r.Method) {
		return "", []string{r.Method + " " + r.URL.Path}
	}
	operation := api.operations[pattern]
	for name := range r.URL.Query() {
		if !slices.Contains(operation.Parameters, apiParameter{name}) {
			undescribed = append(undescribed, pattern+"?"+name)
		}
	}
	text, _ := io.ReadAll(r.Body)
	r.Body = io.NopCloser(bytes.NewReader(text))
	var body any
	content, takesBody := operation.RequestBody.Content["application/json"]
	if hasBody := json.Unmarshal(text, &body) == nil; hasBody != takesBody {
		return pattern, append(undescribed, pattern+" body")
	}
	return pattern, append(undescribed, api.undescribed(pattern+" body", body, content.Schema)...)
}

func (api *apiReference) undescribed(at string, value any, schema apiSchema) []string {
	if schema.Ref != "" {
		schema = api.Components.Schemas[path.Base(schema.Ref)]
	}
	if value == nil || schema.Type == "" {
		return nil
	}
	example := map[string]any{"string": "", "integer": 0.0, "boolean": false, "array": []any{}, "object": map[string]any{}}[schema.Type]
	if fmt.Sprintf("%T", value) != fmt.Sprintf("%T", example) {
		return []string{fmt.Sprintf("%s as %T", at, value)}
	}
	var out []string
	items, _ := value.([]any)
	for _, item := range items {
		out = append(out, api.undescribed(at+"[]", item, *schema.Items)...)
	}
	fields, _ := value.(map[string]any)
	for name, field := range fields {
		if property, known := schema.Properties[name]; known || schema.Properties == nil {
			out = append(out, api.undescribed(at+"."+name, field, property)...)
		} else {
			out = append(out, at+"."+name)
		}
	}
	return out
}

const calledOperations = "Harbor operations"

// Every spec of the suite holds its requests to the reference.
var _ = BeforeEach(func() {
	var mu sync.Mutex
	var called, undescribed []string
	api := harborAPI()
	inspect = func(r *http.Request) {
		if r.UserAgent() == "portcullis" {
			pattern, problems := api.match(r)
			mu.Lock()
			defer mu.Unlock()
			called, undescribed = append(called, pattern), append(undescribed, problems...)
		}
	}
	DeferCleanup(func() {
		mu.Lock()
		defer mu.Unlock()
		AddReportEntry(calledOperations, strings.Join(called, "\n"), ReportEntryVisibilityNever)
		Expect(undescribed).To(BeEmpty(), "hack/harbor-openapi.yaml does not describe these")
	})
})

var _ = ReportAfterSuite("hack/harbor-openapi.yaml describes no call that we do not make", func(report Report) {
	whole := spec.AllTrials() && report.PreRunStats.SpecsThatWillRun == report.PreRunStats.TotalSpecs
	if !report.SuiteSucceeded || !whole || os.Getenv("HARBOR_URL") != "" {
		return // Only the whole suite makes every call.
	}
	var called, unused []string
	for _, ran := range report.SpecReports.WithLeafNodeType(types.NodeTypeIt) {
		for _, entry := range ran.ReportEntries {
			if entry.Name == calledOperations {
				called = append(called, strings.Split(entry.StringRepresentation(), "\n")...)
			}
		}
	}
	for pattern := range harborAPI().operations {
		if !slices.Contains(called, pattern) {
			unused = append(unused, pattern)
		}
	}
	Expect(unused).To(BeEmpty())
})
