//go:build bridge

package offline

import "github.com/portcullis-operator/portcullis/internal/chart"

// Releases implements plan.Releases.
func (s chartSource) Releases(name string) chart.Releases {
	out := s.folder.Releases(name)
	if s.published != nil && name == gitLabChart {
		published, _ := s.published.Versions() // markUnchecked reports the error.
		out.Versions = append(out.Versions, published...)
	}
	return out
}
