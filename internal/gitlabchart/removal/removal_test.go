package removal_test

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/removal"
)

func TestServers(t *testing.T) {
	const (
		service = "{kind: Service, metadata: {name: redis}, spec: {selector: {app: redis}}}"
		pods    = "{kind: StatefulSet, metadata: {name: redis}, spec: {template: {metadata: {labels: {app: redis, empty: null}}}}}"
	)
	kept := strings.NewReplacer("{name: redis}", "{name: redis, annotations: {helm.sh/resource-policy: keep}}").Replace
	parse := func(texts []string) (out []*unstructured.Unstructured) {
		for _, text := range texts {
			u := &unstructured.Unstructured{}
			if err := yaml.Unmarshal([]byte(text), &u.Object); err != nil {
				t.Fatal(err)
			}
			out = append(out, u)
		}
		return out
	}
	both := []string{service, pods}
	for name, c := range map[string]struct {
		before, after []string
		removed       bool
	}{
		"nothing changes":           {both, both, false},
		"both go":                   {both, nil, true},
		"the Service goes":          {both, []string{pods}, true},
		"its pods go":               {both, []string{service}, true},
		"its pods get another name": {both, []string{service, strings.Replace(pods, "name: redis", "name: valkey", 1)}, false},
		"it leads elsewhere":        {both, []string{"{kind: Service, metadata: {name: redis}, spec: {type: ExternalName}}"}, false},
		"it never had pods":         {[]string{service}, []string{service}, false},
		"both are kept":             {[]string{kept(service), kept(pods)}, nil, false},
		"only the Service is kept":  {[]string{kept(service), pods}, nil, true},
	} {
		if got := removal.Servers(parse(c.before), parse(c.after)); (len(got) == 1) != c.removed {
			t.Errorf("%s: got %v", name, got)
		}
	}
}
