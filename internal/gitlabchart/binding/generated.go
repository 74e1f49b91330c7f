package binding

import (
	"path"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// This file finds the generated values that a database has a copy of, such as the Runner's registration token.
// The chart generates another value if its Secret or key gets another name.

// readPersistentValues records the source of each persistent value that a pod mounts. The name of the mounted file
// identifies the value, because the user can rename both the Secret and its key.
func (r *reader) readPersistentValues() {
	marked, hasList := r.listPersistentKeys()

	for _, object := range r.objects {
		component := layout.ComponentOf(object)
		if component == layout.OpenBao {
			continue // The rules for the seal cover the unseal key, and allow its rotation.
		}

		for _, file := range layout.SecretFiles(podSpecOf(object)) {
			isPraefectPassword := component == layout.Praefect && file.IsDatabasePassword()
			isPersistent := slices.Contains(marked, secretKeyPlace(file))
			if !hasList {
				isPersistent = r.isPersistentInHook(file, isPraefectPassword)
			}

			switch {
			case isPersistent && isPraefectPassword:
				r.add(PraefectPassword, "", secretKeyPlace(file))
			case isPersistent:
				r.add(PersistentValue, path.Base(file.Path), secretKeyPlace(file))
			}
		}
	}
}

// listPersistentKeys returns the keys that the chart marks as persistent, and false if it renders no GitLabSecrets.
func (r *reader) listPersistentKeys() (keys []Place, hasList bool) {
	index := slices.IndexFunc(r.objects, isGitLabSecrets)
	if index < 0 {
		return nil, false
	}

	for _, secret := range values.MapsAt(r.objects[index].Object, "spec", "secrets") {
		for _, generator := range values.MapsAt(secret, "generators") {
			if generator["persistent"] == true {
				name := values.StringAt(secret, "name")
				keys = append(keys, Place{Type: typeSecretKey, Name: name, Key: values.StringAt(generator, "key")})
			}
		}
	}
	return keys, true
}

// isPersistentInHook reports whether the shared-secrets hook generates a persistent value for a file.
// The hook's script has no marks.
func (r *reader) isPersistentInHook(file layout.SecretFile, isPraefectPassword bool) bool {
	if !r.isTrue("shared-secrets.enabled") {
		return false
	}
	if isPraefectPassword {
		return !r.isSet("global.praefect.psql.host")
	}
	return file.IsStoredByMigrations()
}

func isGitLabSecrets(object *unstructured.Unstructured) bool {
	return object.GetKind() == "GitLabSecrets"
}

// persistentValueSubject names the values by their keys, which are the names that the user knows.
func persistentValueSubject(changes []Change) string {
	var keys []string
	for _, change := range changes {
		if !slices.Contains(keys, change.To.Key) {
			keys = append(keys, change.To.Key)
		}
	}
	return "the source of the generated " + joinNames(keys)
}
