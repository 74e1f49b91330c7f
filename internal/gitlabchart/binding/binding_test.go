package binding

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

// places says where each kind of data is kept, as a version record does: "kind/name" maps to a description.
// released_test.go lists all descriptions. Here "x" and "y" stand for any two different places.
type places = map[string]string

func TestCompareRefusesAChangeThatLosesDataAndWarnsOfAMove(t *testing.T) {
	const accepted, warned, refused = "accepted", "warned", "refused"

	tests := []struct {
		name   string
		before places
		after  places
		want   string
	}{
		{
			name:   "something is added",
			before: places{},
			after:  places{"gitaly-storage/a": "x"},
			want:   accepted,
		},
		{
			name:   "a component is switched off",
			before: places{"rails-keys": "x", "gitaly-storage/a": "x"},
			after:  places{},
			want:   accepted,
		},
		{
			name:   "a storage is dropped",
			before: places{"gitaly-storage/a": "x", "gitaly-storage/b": "y"},
			after:  places{"gitaly-storage/a": "x"},
			want:   refused,
		},
		{
			name:   "images leave the pod",
			before: places{"registry-storage": "the pod's own disk"},
			after:  places{"registry-storage": "x"},
			want:   accepted,
		},
		{
			name:   "images go into the pod",
			before: places{"registry-storage": "x"},
			after:  places{"registry-storage": "the pod's own disk"},
			want:   refused,
		},
		{
			name:   "MinIO gets another claim",
			before: places{"volume/gitlab-minio": "x"},
			after:  places{"volume/gitlab-minio": "y"},
			want:   warned,
		},
		{
			name:   "Gitaly gets another folder",
			before: places{"volume/gitlab-gitaly": `the claims "data"`},
			after:  places{"volume/gitlab-gitaly": "y"},
			want:   refused,
		},
		{
			name:   "metadata leaves the database",
			before: places{"registry-metadata": "the database"},
			after:  places{"registry-metadata": "the storage"},
			want:   refused,
		},
		{
			name:   "metadata enters the database",
			before: places{"registry-metadata": "the storage"},
			after:  places{"registry-metadata": "the database"},
			want:   warned,
		},
		{
			name:   "the database is preferred",
			before: places{"registry-metadata": "the storage"},
			after:  places{"registry-metadata": "the database if the storage has none"},
			want:   accepted,
		},
		{
			name:   "another unseal key",
			before: places{"unseal-key": "x"},
			after:  places{"unseal-key": "y"},
			want:   refused,
		},
		{
			name:   "the seal is rotated",
			before: places{"seal": `static key "1"`},
			after:  places{"seal": `static key "2", rotated from static key "1"`},
			want:   accepted,
		},
		{
			name:   "the rotation is finished",
			before: places{"seal": `static key "2", rotated from static key "1"`},
			after:  places{"seal": `static key "2"`},
			want:   accepted,
		},
		{
			name:   "the seal is replaced",
			before: places{"seal": `static key "1"`},
			after:  places{"seal": `static key "2"`},
			want:   refused,
		},
		{
			name:   "a kind that only a later operator knows",
			before: places{"new/a": "x"},
			after:  places{"new/a": "y"},
			want:   accepted,
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			changes := Compare(parseDescriptions(tt.before), parseDescriptions(tt.after))

			got := accepted
			if slices.ContainsFunc(changes, func(change Change) bool { return !change.Refused }) {
				got = warned
			} else if len(changes) > 0 {
				got = refused
			}
			if len(changes) > 1 {
				t.Errorf("changes = %v, want at most one", changes)
			}
			if got != tt.want {
				t.Errorf("the change is %s, want %s; changes: %v", got, tt.want, changes)
			}
		})
	}
}

func TestMergeOverKeepsTheRecordOfAComponentThatIsSwitchedOff(t *testing.T) {
	recorded := parseDescriptions(places{"gitaly-storage/b": "y", "registry-storage": "z"})
	withoutRegistry := parseDescriptions(places{"gitaly-storage/a": "x"})

	got := withoutRegistry.MergeOver(recorded)

	want := parseDescriptions(places{"gitaly-storage/a": "x", "registry-storage": "z"})
	if diff := cmp.Diff(want.Places, got.Places); diff != "" {
		t.Errorf("MergeOver() (-want +got):\n%s", diff)
	}
}

func TestOfReadsTheAddressOfRedisWithoutItsPassword(t *testing.T) {
	tests := []struct {
		name     string
		password string
	}{
		{name: "a literal password", password: "hunter2"},
		{name: "an ERB expression", password: `<%= ERB::Util::url_encode(File.read("/etc/redis").strip) %>`},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			text := "production:\n  url: redis://:" + tt.password + "@Redis.prod.svc:6379/2\n"

			set := Of(webserviceConfig("resque.yml.erb", text), "prod")

			if got, want := set.Places[ID{Kind: Redis, Name: "queues"}].String(), "redis:6379/2"; got != want {
				t.Errorf("Redis for queues = %q, want %q", got, want)
			}
			if got := fmt.Sprintf("%#v", set); strings.Contains(got, "hunter2") {
				t.Errorf("Of() = %s, want it without the password", got)
			}
		})
	}
}

func TestFileThatDoesNotParseIsReportedAsNotCompared(t *testing.T) {
	const file = "gitlab.yml.erb"
	broken := Of(webserviceConfig(file, "production: [\n"), "prod")

	faults := UnparsedFileFaults(Set{}, broken, "spec")

	if len(faults) != 1 {
		t.Fatalf("findings = %v, want one", faults)
	}
	if faults[0].Code != finding.NotCompared {
		t.Errorf("code = %s, want NotCompared", faults[0].Code)
	}
	if !strings.Contains(faults[0].Message, file) {
		t.Errorf("message = %q, want it to contain %q", faults[0].Message, file)
	}
}

// webserviceConfig returns a release that has only the webservice's ConfigMap, with one file.
func webserviceConfig(file, text string) []*unstructured.Unstructured {
	return []*unstructured.Unstructured{{Object: map[string]any{
		"kind":     "ConfigMap",
		"metadata": map[string]any{"labels": map[string]any{"app": "webservice"}},
		"data":     map[string]any{file: text},
	}}}
}
