package derive

import (
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// specDefault is a field whose absence means a constant of our own API.
type specDefault struct {
	// field is the path of the field, such as spec.edition. It leads through no list.
	field string
	// value is a string or an int64, as in an unstructured object.
	value any
	// overriddenBy lists the chart values that take the place of the field.
	overriddenBy []values.Path
}

// specDefaults returns the defaults that the webhook stores in a new resource of the given kind.
// A default of a chart does not belong here, because it would outlive that chart.
func specDefaults(kind schema.GroupVersionKind) []specDefault {
	switch kind {
	case v2alpha1.GroupVersion.WithKind(v2alpha1.KindGitLabCore):
		return gitLabCoreDefaults()
	case v2alpha1.GroupVersion.WithKind(v2alpha1.KindSiphon):
		return siphonDefaults()
	case v2alpha1.GroupVersion.WithKind(v2alpha1.KindOrbit):
		return orbitDefaults()
	}
	return nil
}

func gitLabCoreDefaults() []specDefault {
	const (
		envoyIssuer = "spec.networking.envoyGatewayController.certManager.issuerRef"
		classIssuer = "spec.networking.gatewayClass.certManager.issuerRef"
	)
	annotation := func(name string) values.Path {
		return values.Path{"gatewayApiResources", "gateway", "annotations", name}
	}

	edition := []values.Path{{"global", "edition"}}
	issuerGroup := []values.Path{annotation("cert-manager.io/issuer-group")}
	issuerKind := []values.Path{
		annotation(annotationIssuer), annotation(annotationClusterIssuer), annotation("cert-manager.io/issuer-kind"),
	}

	return []specDefault{
		{"spec.edition", string(v2alpha1.DefaultEdition), edition},
		{"spec.onSecretChange", string(v2alpha1.SecretChangeReport), nil},
		{"spec.upgrade.window.timeZone", v2alpha1.DefaultTimeZone, nil},
		{envoyIssuer + ".kind", string(v2alpha1.IssuerKindIssuer), issuerKind},
		{envoyIssuer + ".group", v2alpha1.DefaultIssuerGroup, issuerGroup},
		{classIssuer + ".kind", string(v2alpha1.IssuerKindIssuer), issuerKind},
		{classIssuer + ".group", v2alpha1.DefaultIssuerGroup, issuerGroup},
	}
}

func siphonDefaults() []specDefault {
	connection := func(keys ...string) []values.Path {
		return []values.Path{under([]string{"siphonConnectionConfigMap", "data", "connection"}, keys...)}
	}
	source := func(key string) []values.Path { return connection("databases", sourceKey, key) }
	queueTLS := func(key string) []values.Path { return connection("queueing", "tls_config", key) }

	return []specDefault{
		{"spec.onSecretChange", string(v2alpha1.SecretChangeReport), nil},
		{"spec.source.port", int64(v2alpha1.DefaultSourcePort), source("port")},
		{"spec.source.database", v2alpha1.DefaultSourceDatabase, source("database")},
		{"spec.source.user", v2alpha1.DefaultSourceUser, source("user")},
		{"spec.source.sslMode", string(v2alpha1.SSLModeRequire), source("ssl_mode")},
		{"spec.source.advisoryLockID", int64(v2alpha1.DefaultAdvisoryLockID), source("advisory_lock_id")},
		{"spec.queue.tls.caCertKey", v2alpha1.DefaultCACertKey, queueTLS("ca_cert_path")},
		{"spec.queue.tls.clientCertKey", v2alpha1.DefaultClientCertKey, queueTLS("client_cert_path")},
		{"spec.queue.tls.clientKeyKey", v2alpha1.DefaultClientKeyKey, queueTLS("client_key_path")},
		{"spec.sink.port", int64(v2alpha1.DefaultSinkPort), connection("clickhouse", "port")},
		{"spec.tables.source", string(v2alpha1.TablesSourceAuto), nil},
	}
}

func orbitDefaults() []specDefault {
	return []specDefault{
		{"spec.graph.port", int64(v2alpha1.DefaultGraphPort), []values.Path{{"clickhouse", "graph", "httpPort"}}},
	}
}
