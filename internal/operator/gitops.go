package operator

import (
	"fmt"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/portcullis-operator/portcullis/internal/chart/schema"
	"github.com/portcullis-operator/portcullis/internal/gitops/admission"
)

// ReleaseOptions are the settings of the check of HelmReleases and Applications.
type ReleaseOptions struct {
	// Enabled serves its webhooks.
	Enabled bool
	// ChartHosts are those that charts are downloaded from.
	ChartHosts []string
}

// newReleaseReviewer adds what follows the charts of HelmReleases and Applications to the manager, and returns what checks these; nil where
// that is not enabled.
func newReleaseReviewer(mgr manager.Manager, config *rest.Config, options Options) (*admission.Reviewer, error) {
	if !options.Releases.Enabled || options.Webhooks.Port == 0 {
		return nil, nil //nolint:nilnil // there is nothing to check
	}
	resources, err := cache.New(config, cache.Options{Scheme: mgr.GetScheme(), Mapper: mgr.GetRESTMapper(), DefaultTransform: admission.Lean})
	if err != nil {
		return nil, fmt.Errorf("build the cache of releases: %w", err)
	}
	schemas := schema.NewChecker()
	schemas.Helm4 = true
	charts := admission.NewCharts(resources, admission.Options{
		Hosts: options.Releases.ChartHosts, Transport: network(config, options).Transport(), Changed: schemas.Keep, Now: options.Now,
	})
	reviewer := &admission.Reviewer{Resources: resources, Charts: charts, Schemas: schemas, Now: options.Now}
	for _, part := range []manager.Runnable{resources, charts, reviewer} {
		if err := mgr.Add(part); err != nil {
			return nil, fmt.Errorf("add the check of releases: %w", err)
		}
	}
	return reviewer, nil
}
