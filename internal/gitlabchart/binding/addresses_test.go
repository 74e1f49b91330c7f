package binding_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/yaml"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/removal"
)

// releaseWithFile returns a Service "db", and a webservice whose pod has one file.
func releaseWithFile(t *testing.T, name, content string) []*unstructured.Unstructured {
	t.Helper()
	var out []*unstructured.Unstructured
	for _, text := range []string{
		`{apiVersion: v1, kind: Service, metadata: {name: db}}`,
		fmt.Sprintf(`{apiVersion: v1, kind: ConfigMap, metadata: {name: web}, data: {%s: %q}}`, name, content),
		`{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, labels: {app: webservice}}, spec: {template: {spec: {volumes: [{configMap: {name: web}}]}}}}`,
	} {
		u := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(text), &u.Object); err != nil {
			t.Fatal(err)
		}
		out = append(out, u)
	}
	return out
}

func TestAddresses(t *testing.T) {
	for _, c := range []struct {
		file, content string
		want          []string
	}{
		{"database.yml.erb", "main: {host: db}", []string{"db true"}},
		{"database.yml.erb", "main: {load_balancing: {hosts: [db.prod, replica.prod.svc.cluster.local]}}", []string{"db true", "replica false"}},
		{"resque.yml.erb", `url: redis://:<%= File.read("/etc/password") %>@cache.prod.svc:6379/0`, []string{"cache false"}},
		{"config.yaml", "redis: {server: {address: 'cache:6379'}}", []string{"cache false"}},
		{"gitlab.yml.erb", "gitaly_address: tcp://gitaly-0.gitaly.prod.svc:8075", []string{"gitaly false"}},
		{"config.toml.tpl", "# host = 'old'\nhost = 'db'\nURL = \"redis://cache:6379\"", []string{"cache false", "db true"}},
		{"gitlab.yml.erb", "registry: {enabled: false, api_url: 'http://registry.prod.svc:5000'}", nil},
		{"gitlab.yml.erb", "{host: db.example.com, a: 'http://db.other.svc', b: 'http://localhost:80', c: 'file:///srv/key', address: 10.0.0.1, user: db}", nil},
	} {
		var got []string
		for _, a := range binding.Addresses(releaseWithFile(t, c.file, c.content), "prod") {
			got = append(got, fmt.Sprint(a.Service, " ", a.Provided))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.content, got, c.want)
		}
	}
}

func TestARemovedServerIsFoundByEachOfItsNames(t *testing.T) {
	service := &unstructured.Unstructured{}
	service.SetName("cache")
	for host, want := range map[string]bool{
		"cache": true, "cache.prod": true, "cache.prod.svc.cluster.local": true, "cache.other": false, "www.cache": false,
		"node-0.cache": true, "node-0.cache.prod": true, "node-0.cache.prod.svc": true, "node-0.cache.other.svc": false,
	} {
		after := releaseWithFile(t, "resque.yml.erb", "url: redis://"+host+":6379")
		if got := binding.StillUsed([]removal.Server{{Service: service}}, after, "prod"); (len(got) == 1) != want {
			t.Errorf("%s: got %v", host, got)
		}
	}
}

// The addresses leave out a section that is turned off, while the places need to see its switch.
func TestSharedFilesGiveEachCheckWhatItReadsAlone(t *testing.T) {
	objects := releaseWithFile(t, "gitlab.yml.erb", "production: {ldap: {enabled: false, servers: {main: {host: ldap}}}, pages: {enabled: false}}")
	var files binding.Files
	files.Mounts(objects, "prod")
	if got, want := files.Of(objects, "prod"), binding.Of(objects, "prod"); !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestFilesAreKeptBetweenRequestsUntilTheyAreTooLarge(t *testing.T) {
	var recent binding.Recent
	request := func(content string) *binding.Files {
		files, done := recent.Borrow()
		defer done()
		files.Mounts(releaseWithFile(t, "a.yml", content), "prod")
		return files
	}
	first := request("host: db")
	if large := request("hosts: [" + strings.Repeat("a,", 15_000) + "]\n# " + strings.Repeat("x", 3<<20)); large != first {
		t.Error("the files of a small request were forgotten")
	}
	if request("host: db") == first {
		t.Error("the files of a large request were kept")
	}
}
