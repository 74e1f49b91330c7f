package pins

import (
	"path"
	"strings"
)

// Module is a Go module at a version.
type Module struct{ Path, Version string }

// Flux holds the modules of Flux's controllers. Each is named after its program.
type Flux []Module

// ParseFlux reads the controllers off the text of a go.mod. It fails with ErrNotPinned when one is missing.
func ParseFlux(goMod string) (Flux, error) {
	var controllers Flux
	for _, name := range []string{"source", "kustomize", "helm"} {
		module := "github.com/fluxcd/" + name + "-controller"
		version, err := required(goMod, module)
		if err != nil {
			return nil, err
		}
		controllers = append(controllers, Module{Path: module, Version: version})
	}
	return controllers, nil
}

// Key names the folder that holds the controllers of exactly these versions.
func (f Flux) Key() string {
	parts := []string{"flux"}
	for _, m := range f {
		parts = append(parts, strings.TrimSuffix(path.Base(m.Path), "controller")+m.Version)
	}
	return strings.Join(parts, "_")
}
