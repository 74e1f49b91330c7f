package repo

import (
	"reflect"
	"sync"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// secrets are the credentials of a snapshot. They are collected when the first text is masked.
type secrets struct {
	found    func() *values.Credentials
	redactor func() values.Redactor
}

// keepSecrets takes the values that Flux substitutes from Secrets.
func (r *Snapshot) keepSecrets(variables []string) {
	found := sync.OnceValue(func() *values.Credentials {
		var c values.Credentials
		seen := map[uintptr]bool{} // Builds share their equal objects.
		for _, d := range r.Documents {
			if id := reflect.ValueOf(d.Object).Pointer(); !seen[id] {
				seen[id] = true
				c.Add(d.Object)
			}
		}
		for _, value := range variables {
			c.AddFromSecret(value)
		}
		return &c
	})
	r.secrets = &secrets{found, sync.OnceValue(func() values.Redactor { return values.NewRedactor(found()) })}
}

// Credentials returns those of all documents, with the values that Flux substitutes from Secrets. The caller must not add to them.
func (r *Snapshot) Credentials() *values.Credentials {
	if r == nil || r.secrets == nil {
		return &values.Credentials{}
	}
	return r.secrets.found()
}

// Secrets returns the Redactor of the Credentials.
func (r *Snapshot) Secrets() values.Redactor {
	if r == nil || r.secrets == nil {
		return values.Redactor{}
	}
	return r.secrets.redactor()
}
