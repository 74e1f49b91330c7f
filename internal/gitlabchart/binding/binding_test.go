package binding

import (
	"fmt"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/finding"
)

func TestCompare(t *testing.T) {
	type places = map[string]string
	const key1, key2, afterKey = `static key "1"`, `static key "2"`, ", rotated from "
	const podDisk, ownClaims = "the pod's own disk", `the claims "data"`
	const inDatabase, inStorage, preferred = "the database", "the storage", "the database if the storage has none"
	for name, c := range map[string]struct {
		before, after places
		want          verdict
	}{
		"something is added":            {places{}, places{"gitaly-storage/a": "x"}, harmless},
		"a component is switched off":   {places{"rails-keys": "x", "gitaly-storage/a": "x"}, places{}, harmless},
		"a storage is dropped":          {places{"gitaly-storage/a": "x", "gitaly-storage/b": "y"}, places{"gitaly-storage/a": "x"}, lost},
		"images leave the pod":          {places{"registry-storage": podDisk}, places{"registry-storage": "x"}, harmless},
		"images go into the pod":        {places{"registry-storage": "x"}, places{"registry-storage": podDisk}, lost},
		"MinIO gets another claim":      {places{"volume/gitlab-minio": "x"}, places{"volume/gitlab-minio": "y"}, moved},
		"Gitaly gets another folder":    {places{"volume/gitlab-gitaly": ownClaims}, places{"volume/gitlab-gitaly": "y"}, lost},
		"metadata leaves the database":  {places{"registry-metadata": inDatabase}, places{"registry-metadata": inStorage}, lost},
		"metadata enters the database":  {places{"registry-metadata": inStorage}, places{"registry-metadata": inDatabase}, moved},
		"the database is preferred":     {places{"registry-metadata": inStorage}, places{"registry-metadata": preferred}, harmless},
		"another unseal key":            {places{"unseal-key": "x"}, places{"unseal-key": "y"}, lost},
		"the seal is rotated":           {places{"seal": key1}, places{"seal": key2 + afterKey + key1}, harmless},
		"the rotation is finished":      {places{"seal": key2 + afterKey + key1}, places{"seal": key2}, harmless},
		"the seal is replaced":          {places{"seal": key1}, places{"seal": key2}, lost},
		"a later operator knows a kind": {places{"new/a": "x"}, places{"new/a": "y"}, harmless},
	} {
		got := harmless
		for _, change := range Compare(parseDescriptions(c.before), parseDescriptions(c.after)) {
			if got = moved; change.Refused {
				got = lost
			}
		}
		if got != c.want {
			t.Errorf("%s: verdict %d, want %d", name, got, c.want)
		}
	}
}

func TestAComponentThatIsSwitchedOffStaysOnRecord(t *testing.T) {
	got := parseDescriptions(map[string]string{"gitaly-storage/a": "x"}).MergeOver(parseDescriptions(map[string]string{"gitaly-storage/b": "y", "registry-storage": "z"}))
	if diff := cmp.Diff(parseDescriptions(map[string]string{"gitaly-storage/a": "x", "registry-storage": "z"}).Places, got.Places); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

func settings(file, text string) []*unstructured.Unstructured {
	return []*unstructured.Unstructured{{Object: map[string]any{
		"kind": "ConfigMap", "metadata": map[string]any{"labels": map[string]any{"app": "webservice"}}, "data": map[string]any{file: text},
	}}}
}

func TestPlacesHoldNoCredential(t *testing.T) {
	for _, password := range []string{"hunter2", `<%= ERB::Util::url_encode(File.read("/etc/redis").strip) %>`} {
		got := Of(settings("resque.yml.erb", "production:\n  url: redis://:"+password+"@Redis.prod.svc:6379/2\n"), "prod")
		if text := fmt.Sprintf("%#v", got); got.Places[ID{Kind: Redis, Name: "queues"}].String() != "redis:6379/2" || strings.Contains(text, "hunter2") {
			t.Errorf("got %s", text)
		}
	}
}

func TestAFileThatDoesNotParseIsNamed(t *testing.T) {
	found := UnparsedFileFaults(Set{}, Of(settings("gitlab.yml.erb", "production: [\n"), "prod"), "spec")
	if len(found) != 1 || found[0].Code != finding.NotCompared || !strings.Contains(found[0].Message, "gitlab.yml.erb") {
		t.Errorf("got %v", found)
	}
}
