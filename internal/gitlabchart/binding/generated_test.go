package binding

import (
	"fmt"
	"slices"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// generatedValue is a release in which one pod mounts one key of a Secret.
type generatedValue struct {
	component, file string
	secret, key     string
	// generator is the entry of the GitLabSecrets for the key. If it is empty, a hook generates the Secrets.
	generator string
	// hasPraefectHost says that the values name a database server for Praefect.
	hasPraefectHost bool
}

func TestAnotherSourceOfAPersistentValueIsReported(t *testing.T) {
	const (
		persistent = "{key: %s, persistent: true}"
		ordinary   = "{key: %s}"
	)
	token := generatedValue{component: "migrations", file: "token", secret: "a", key: "k", generator: persistent}
	password := generatedValue{component: "praefect", file: "db_password", secret: "a", key: "k", generator: persistent}
	runnerToken := token.mountedAt("migrations/gitlab_shared_runners_registration_token")

	ownPassword := password.generatedBy("").inSecret("own")
	ownPassword.hasPraefectHost = true
	unsealKey := token
	unsealKey.component = "openbao"

	tests := []struct {
		name          string
		before, after generatedValue
		wantWarned    []Kind
		wantRefused   []Kind
	}{
		{name: "no change", before: token, after: token},
		{name: "another Secret", before: token, after: token.inSecret("b"), wantWarned: []Kind{PersistentValue}},
		{name: "another key", before: token, after: token.withKey("other"), wantWarned: []Kind{PersistentValue}},
		{
			name:   "a value that is not persistent",
			before: token.generatedBy(ordinary),
			after:  token.generatedBy(ordinary).inSecret("b"),
		},
		{name: "the unseal key, which has its own rules", before: unsealKey, after: unsealKey.withKey("other")},
		{
			name:        "Praefect's password",
			before:      password,
			after:       password.inSecret("b"),
			wantRefused: []Kind{PraefectPassword},
		},
		{
			name:        "Praefect's password from a hook",
			before:      password.generatedBy(""),
			after:       password.generatedBy("").inSecret("b"),
			wantRefused: []Kind{PraefectPassword},
		},
		{name: "the user's own password for Praefect", before: password.generatedBy(""), after: ownPassword},
		{name: "a GitLabSecrets replaces the hook", before: runnerToken.generatedBy(""), after: runnerToken},
		{
			name:       "a GitLabSecrets replaces the hook, with another Secret",
			before:     runnerToken.generatedBy(""),
			after:      runnerToken.inSecret("b"),
			wantWarned: []Kind{PersistentValue},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var warned, refused []Kind
			for _, change := range Compare(tt.before.bindings(t), tt.after.bindings(t)) {
				if change.Refused {
					refused = append(refused, change.Kind)
				} else {
					warned = append(warned, change.Kind)
				}
			}

			if !slices.Equal(warned, tt.wantWarned) {
				t.Errorf("changes with a warning = %v, want %v", warned, tt.wantWarned)
			}
			if !slices.Equal(refused, tt.wantRefused) {
				t.Errorf("refused changes = %v, want %v", refused, tt.wantRefused)
			}
		})
	}
}

func TestTheRecordFollowsPraefectToTheUsersOwnPassword(t *testing.T) {
	generated := generatedValue{component: "praefect", file: "db_password", secret: "generated", key: "k"}
	ownWithoutHost := generated.inSecret("own")
	own := ownWithoutHost
	own.hasPraefectHost = true

	recorded := own.bindings(t).MergeOver(generated.bindings(t))

	if changes := Compare(recorded, ownWithoutHost.bindings(t)); len(changes) > 0 {
		t.Errorf("changes after the host is removed = %v, want none", changes)
	}
}

func (v generatedValue) inSecret(name string) generatedValue {
	v.secret = name
	return v
}

func (v generatedValue) withKey(key string) generatedValue {
	v.key = key
	return v
}

func (v generatedValue) mountedAt(file string) generatedValue {
	v.file = file
	return v
}

func (v generatedValue) generatedBy(generator string) generatedValue {
	v.generator = generator
	return v
}

// bindings builds the release's objects and values, and reads them.
func (v generatedValue) bindings(t *testing.T) Set {
	t.Helper()

	objects := []*unstructured.Unstructured{testfile.Object(t, fmt.Sprintf(`
apiVersion: apps/v1
kind: Deployment
metadata: {labels: {app: %s}}
spec:
  template:
    spec:
      volumes: [{name: secrets, secret: {secretName: %s, items: [{key: %s, path: %s}]}}]`,
		v.component, v.secret, v.key, v.file))}
	if v.generator != "" {
		objects = append(objects, testfile.Object(t, fmt.Sprintf(`
kind: GitLabSecrets
spec: {secrets: [{name: %s, generators: [%s]}]}`, v.secret, fmt.Sprintf(v.generator, v.key))))
	}

	chartValues := map[string]any{"shared-secrets.enabled": true}
	if v.hasPraefectHost {
		chartValues["global.praefect.psql.host"] = "postgresql"
	}
	return new(Files).Read(objects, "prod", func(path string) any { return chartValues[path] })
}
