package operator

import (
	"sigs.k8s.io/controller-runtime/pkg/metrics/filters"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

// metricsOptions configures the manager's metrics server. With MetricsSecure, the server uses HTTPS and asks the API
// server to authenticate each caller and to authorize its access to /metrics.
func metricsOptions(options Options) server.Options {
	if !options.MetricsSecure {
		return server.Options{BindAddress: options.MetricsAddress}
	}

	return server.Options{
		BindAddress:    options.MetricsAddress,
		SecureServing:  true,
		CertDir:        options.MetricsCertDir,
		FilterProvider: filters.WithAuthenticationAndAuthorization,
	}
}
