package build

import (
	"sync"

	"sigs.k8s.io/kustomize/kyaml/openapi"
)

// kustomizeState guards the OpenAPI schemas that Kustomize keeps in package variables.
var kustomizeState schemaLock //nolint:gochecknoglobals // The state that it guards is global too.

// schemaLock lets Kustomize builds run in parallel where that is safe.
//
// Kustomize loads its built-in schemas when a build first needs them, and reads them without a lock.
// Builds can therefore only overlap once the schemas are loaded, and while no build replaces them.
type schemaLock struct {
	mu sync.RWMutex
	// loaded is true if the built-in schemas are known to be loaded.
	loaded bool
}

// builtIn takes the lock for work that uses the built-in schemas, and returns the function that releases it.
func (l *schemaLock) builtIn() (unlock func()) {
	for {
		// Loading takes a tenth of a second and is not always needed.
		// Without contention, the work runs exclusively and leaves the loading to Kustomize.
		if l.mu.TryLock() {
			if !l.loaded {
				return l.mu.Unlock
			}
			l.mu.Unlock()
		}

		// Loaded schemas are only read, so any number of builds can share them.
		l.mu.RLock()
		if l.loaded {
			return l.mu.RUnlock
		}
		l.mu.RUnlock()

		// A build with custom schemas may reset them right after loading, so the checks are repeated.
		l.loadBuiltInSchemas()
	}
}

// custom takes the lock for a build that sets "openapi", and returns the function that releases it.
// The schemas are reset before and after the build, so that it neither sees nor affects any other build.
func (l *schemaLock) custom() (unlock func()) {
	l.mu.Lock()
	openapi.ResetOpenAPI()
	l.loaded = false

	return func() {
		openapi.ResetOpenAPI()
		l.mu.Unlock()
	}
}

func (l *schemaLock) loadBuiltInSchemas() {
	l.mu.Lock()
	defer l.mu.Unlock()

	openapi.Schema() // This call loads the schemas as a side effect.
	l.loaded = true
}
