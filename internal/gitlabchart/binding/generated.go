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
// Praefect's password is recorded even if it is the user's own, so that the record does not keep an earlier source.
func (r *reader) readPersistentValues() {
	marked, hasList := r.listPersistentKeys()

	for _, object := range r.objects {
		component := layout.ComponentOf(object)
		if component == layout.OpenBao {
			continue // The rules for the seal cover the unseal key, and allow its rotation.
		}

		for _, file := range layout.SecretFiles(podSpecOf(object)) {
			isPraefectPassword := component == layout.Praefect && file.IsDatabasePassword()
			isMarked := slices.Contains(marked, secretKeyPlace(file))
			isPersistent := isMarked || !hasList && r.isPersistentInHook(file, isPraefectPassword)

			switch {
			case isPraefectPassword:
				r.add(PraefectPassword, "", secretKeyPlace(file))
				r.set.generatesPraefectPassword = isPersistent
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

// persistentValueSubject names only the first of the changes, because two pods can mount one value under two names.
func persistentValueSubject(changes []Change) string {
	return "the source of the generated " + changes[0].Name
}

// isOwnPraefectPassword reports whether the user provides the new password, so that the chart generates none.
func isOwnPraefectPassword(_ Change, _, after Set) bool {
	return !after.generatesPraefectPassword
}

// provideOwnPraefectPassword returns the edit after which the chart generates no password.
func provideOwnPraefectPassword([]Change) string {
	return "put the database's password into the new Secret and key, and set global.praefect.psql.host"
}
