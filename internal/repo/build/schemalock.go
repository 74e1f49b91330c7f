package build

import (
	"sync"

	"sigs.k8s.io/kustomize/kyaml/openapi"
)

// kustomizeState guards the schemas that Kustomize keeps in package variables.
var kustomizeState schemaLock //nolint:gochecknoglobals // what it guards is global

// schemaLock lets builds run side by side. Kustomize loads its built-in schemas when a build first
// needs them and reads them without a lock, so that is safe only once they are loaded.
type schemaLock struct {
	mu     sync.RWMutex
	loaded bool
}

// builtIn begins work with the built-in schemas. They take a tenth of a second to load, so work
// that is alone leaves that to Kustomize.
func (l *schemaLock) builtIn() (end func()) {
	for {
		if l.mu.TryLock() {
			if !l.loaded {
				return l.mu.Unlock
			}
			l.mu.Unlock()
		}
		l.mu.RLock()
		if l.loaded {
			return l.mu.RUnlock
		}
		l.mu.RUnlock()
		l.load()
	}
}

func (l *schemaLock) load() {
	l.mu.Lock()
	defer l.mu.Unlock()
	openapi.Schema()
	l.loaded = true
}

// custom begins a build that brings its own schemas. It runs alone, and sees nothing that an earlier one has loaded.
func (l *schemaLock) custom() (end func()) {
	l.mu.Lock()
	openapi.ResetOpenAPI()
	l.loaded = false
	return func() {
		openapi.ResetOpenAPI()
		l.mu.Unlock()
	}
}
