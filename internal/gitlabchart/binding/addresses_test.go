package binding_test

import (
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/binding"
	"github.com/portcullis-operator/portcullis/internal/gitlabchart/removal"
	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// The release is in the namespace "prod", and renders one Service, "db".
func TestAddressesFindsTheServicesOfTheNamespaceInAConfigurationFile(t *testing.T) {
	type address struct {
		service  string
		provided bool // The release renders the Service.
	}

	tests := []struct {
		name    string
		file    string
		content string
		want    []address
	}{
		{
			name:    "a host",
			file:    "database.yml.erb",
			content: "main: {host: db}",
			want:    []address{{service: "db", provided: true}},
		},
		{
			name:    "a list of qualified hosts",
			file:    "database.yml.erb",
			content: "main: {load_balancing: {hosts: [db.prod, replica.prod.svc.cluster.local]}}",
			want:    []address{{service: "db", provided: true}, {service: "replica"}},
		},
		{
			name:    "a URL with an ERB password",
			file:    "resque.yml.erb",
			content: `url: redis://:<%= File.read("/etc/password") %>@cache.prod.svc:6379/0`,
			want:    []address{{service: "cache"}},
		},
		{
			name:    "a host with a port",
			file:    "config.yaml",
			content: "redis: {server: {address: 'cache:6379'}}",
			want:    []address{{service: "cache"}},
		},
		{
			name:    "a pod of a headless Service",
			file:    "gitlab.yml.erb",
			content: "gitaly_address: tcp://gitaly-0.gitaly.prod.svc:8075",
			want:    []address{{service: "gitaly"}},
		},
		{
			name:    "TOML with a comment",
			file:    "config.toml.tpl",
			content: "# host = 'old'\nhost = 'db'\nURL = \"redis://cache:6379\"",
			want:    []address{{service: "cache"}, {service: "db", provided: true}},
		},
		{
			name:    "a section that is turned off",
			file:    "gitlab.yml.erb",
			content: "registry: {enabled: false, api_url: 'http://registry.prod.svc:5000'}",
		},
		{
			name: "values that name no Service of the namespace",
			file: "gitlab.yml.erb",
			content: `
host: db.example.com
a: 'http://db.other.svc'
b: 'http://localhost:80'
c: 'file:///srv/key'
address: 10.0.0.1
user: db`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var got []address
			for _, found := range binding.Addresses(releaseWithFile(t, tt.file, tt.content), "prod") {
				got = append(got, address{service: found.Service, provided: found.Provided})
			}

			if !slices.Equal(got, tt.want) {
				t.Errorf("Addresses() = %+v, want %+v", got, tt.want)
			}
		})
	}
}

func TestStillUsedFindsARemovedServiceByEachOfItsDNSNames(t *testing.T) {
	removed := []removal.Server{{Service: testfile.Object(t, "metadata: {name: cache}")}}

	tests := []struct {
		host     string
		wantUses int
	}{
		{host: "cache", wantUses: 1},
		{host: "cache.prod", wantUses: 1},
		{host: "cache.prod.svc.cluster.local", wantUses: 1},
		{host: "node-0.cache", wantUses: 1},
		{host: "node-0.cache.prod", wantUses: 1},
		{host: "node-0.cache.prod.svc", wantUses: 1},
		{host: "cache.other"},
		{host: "www.cache"},
		{host: "node-0.cache.other.svc"},
	}
	for _, tt := range tests {
		t.Run(tt.host, func(t *testing.T) {
			release := releaseWithFile(t, "resque.yml.erb", "url: redis://"+tt.host+":6379")

			if got := binding.StillUsed(removed, release, "prod"); len(got) != tt.wantUses {
				t.Errorf("StillUsed() = %v, want %d uses", got, tt.wantUses)
			}
		})
	}
}

// Files caches parsed files. Mounts leaves out a section that is turned off, while Of needs to see its switch.
func TestMountsDoesNotChangeTheCachedFilesThatOfReads(t *testing.T) {
	const sectionsOff = "production: {ldap: {enabled: false, servers: {main: {host: ldap}}}, pages: {enabled: false}}"
	release := releaseWithFile(t, "gitlab.yml.erb", sectionsOff)
	var cache binding.Files

	cache.Mounts(release, "prod")
	got := cache.Of(release, "prod")

	if want := binding.Of(release, "prod"); !reflect.DeepEqual(got, want) {
		t.Errorf("Of() after Mounts() = %v, want %v as without a cache", got, want)
	}
}

func TestCacheOfFilesIsKeptBetweenRequestsUntilItIsTooLarge(t *testing.T) {
	const smallFile = "host: db"
	largeFile := "hosts: [" + strings.Repeat("a,", 15_000) + "]\n# " + strings.Repeat("x", 3<<20)
	var recent binding.Recent
	cacheUsedFor := func(content string) *binding.Files {
		cache, done := recent.Borrow()
		defer done()
		cache.Mounts(releaseWithFile(t, "a.yml", content), "prod")
		return cache
	}

	first := cacheUsedFor(smallFile)
	second := cacheUsedFor(largeFile)
	third := cacheUsedFor(smallFile)

	if second != first {
		t.Error("the request after a small file got a new cache, want the same")
	}
	if third == first {
		t.Error("the request after a large file got the same cache, want a new one")
	}
}

// releaseWithFile returns a Service "db", and a webservice whose pod mounts one file.
func releaseWithFile(t *testing.T, name, content string) []*unstructured.Unstructured {
	t.Helper()

	const configMap = `{apiVersion: v1, kind: ConfigMap, metadata: {name: web}, data: {%s: %q}}`

	return []*unstructured.Unstructured{
		testfile.Object(t, `{apiVersion: v1, kind: Service, metadata: {name: db}}`),
		testfile.Object(t, fmt.Sprintf(configMap, name, content)),
		testfile.Object(t, `
apiVersion: apps/v1
kind: Deployment
metadata: {name: web, labels: {app: webservice}}
spec: {template: {spec: {volumes: [{configMap: {name: web}}]}}}`),
	}
}
