package plan

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
)

// The API versions of the objects that resources name.
const (
	versionCore        = "v1"
	versionGateway     = "gateway.networking.k8s.io/v1"
	versionCertManager = "cert-manager.io/v1"
)

// KindSecret is the one kind whose keys are asked for.
const KindSecret = "Secret"

// NamedObject is an object that a resource names and that somebody else creates. One without a namespace is
// cluster-scoped.
type NamedObject struct {
	APIVersion, Kind, Namespace, Name string
	// Key is the one that is needed of a Secret.
	Key string
}

// MissingObject is a named object that does not exist, or has no such key.
type MissingObject struct {
	// Field is the one that names it, such as spec.redis.passwordSecretRef.name.
	Field string
	// Message names the object.
	Message string
	// Remedy says what to do.
	Remedy string
	// Alternative is a second way out, if there is one.
	Alternative string
}

// Fault returns the warning about the object.
func (m MissingObject) Fault() finding.Fault {
	f := chartcheck.Fault(finding.Warning, finding.ReferenceMissing, m.Field, m.Message)
	return f.Advise(m.Remedy).Advise(m.Alternative)
}

// objectField is a field that names an object, and the field of its key.
type objectField struct {
	field, keyField string
	object          NamedObject
}

func (r gitlabCore) named() []objectField {
	n := naming{namespace: r.Namespace}
	if license := r.Spec.License; license != nil {
		n.secretKey("spec.license.secretRef", license.SecretRef)
	}
	if c := r.Spec.PostgreSQL; c != nil {
		n.secretKey("spec.postgresql.passwordSecretRef", c.PasswordSecretRef)
	}
	if c := r.Spec.Redis; c != nil {
		n.secretKey("spec.redis.passwordSecretRef", c.PasswordSecretRef)
	}
	if storage := r.Spec.ObjectStorage; storage != nil {
		n.secretKey("spec.objectStorage.connectionSecretRef", storage.ConnectionSecretRef)
	}
	if c := r.Spec.ClickHouse; c != nil {
		n.secretKey("spec.clickhouse.passwordSecretRef", c.PasswordSecretRef)
	}
	if bao := r.Spec.OpenBao; bao != nil {
		n.secretKey("spec.openbao.postgresql.passwordSecretRef", bao.PostgreSQL.PasswordSecretRef)
		n.add("spec.openbao.serviceAccount.name", versionCore, "ServiceAccount", r.Namespace, bao.ServiceAccount.Name)
	}
	n.networking(r.Spec.Networking)
	return n.fields
}

func (r siphonResource) named() []objectField {
	n := naming{namespace: r.Namespace}
	n.secretKey("spec.source.passwordSecretRef", r.Spec.Source.PasswordSecretRef)
	n.secretKey("spec.sink.passwordSecretRef", r.Spec.Sink.PasswordSecretRef)
	if auth := r.Spec.Queue.Auth; auth != nil {
		n.secretKey("spec.queue.auth.usernameSecretRef", auth.UsernameSecretRef)
		n.secretKey("spec.queue.auth.passwordSecretRef", auth.PasswordSecretRef)
	}
	if t := r.Spec.Queue.TLS; t != nil {
		n.keys("spec.queue.tls.secretName", t.SecretName, cmp.Or(t.CACertKey, v2alpha1.DefaultCACertKey),
			cmp.Or(t.ClientCertKey, v2alpha1.DefaultClientCertKey), cmp.Or(t.ClientKeyKey, v2alpha1.DefaultClientKeyKey))
	}
	if tables := r.Spec.Tables; tables != nil && tables.PullSecretRef != nil {
		n.keys("spec.tables.pullSecretRef.name", tables.PullSecretRef.Name, "")
	}
	return n.fields
}

func (r orbitResource) named() []objectField {
	n := naming{namespace: r.Namespace}
	n.secretKey("spec.jwtSecretRef", r.Spec.JWTSecretRef)
	n.secretKey("spec.datalake.passwordSecretRef", r.Spec.Datalake.PasswordSecretRef)
	n.secretKey("spec.graph.passwordSecretRef", r.Spec.Graph.PasswordSecretRef)
	if read := r.Spec.Graph.ReadPasswordSecretRef; read != nil {
		n.secretKey("spec.graph.readPasswordSecretRef", *read)
	}
	if t := r.Spec.TLS; t != nil {
		n.keys("spec.tls.secretName", t.SecretName, "tls.crt", "tls.key")
	}
	return n.fields
}

// naming collects the fields of a resource that name objects.
type naming struct {
	namespace string
	fields    []objectField
}

func (n *naming) add(field, apiVersion, kind, namespace, name string) {
	n.fields = append(n.fields, objectField{field: field, object: NamedObject{APIVersion: apiVersion, Kind: kind, Namespace: namespace, Name: name}})
}

func (n *naming) secretKey(field string, ref v2alpha1.SecretKeyRef) {
	n.fields = append(n.fields, objectField{field + ".name", field + ".key", NamedObject{versionCore, KindSecret, n.namespace, ref.Name, ref.Key}})
}

// keys adds a Secret whose keys have names of their own accord.
func (n *naming) keys(field, name string, keys ...string) {
	for _, key := range keys {
		n.fields = append(n.fields, objectField{field, field, NamedObject{versionCore, KindSecret, n.namespace, name, key}})
	}
}

// networking leaves a Gateway of another namespace out: who writes the resource need not be allowed to look there.
func (n *naming) networking(mode *v2alpha1.Networking) {
	if mode == nil {
		return
	}
	if class := mode.GatewayClass; class != nil {
		n.add("spec.networking.gatewayClass.name", versionGateway, "GatewayClass", "", class.Name)
		n.issuer("spec.networking.gatewayClass", class.CertManager)
	}
	if envoy := mode.EnvoyGatewayController; envoy != nil {
		n.issuer("spec.networking.envoyGatewayController", envoy.CertManager)
	}
	if gateway := mode.Gateway; gateway != nil && (gateway.Namespace == "" || gateway.Namespace == n.namespace) {
		n.add("spec.networking.gateway.name", versionGateway, "Gateway", n.namespace, gateway.Name)
	}
}

func (n *naming) issuer(field string, by *v2alpha1.CertManager) {
	if by == nil {
		return
	}
	kind, namespace := string(v2alpha1.IssuerKindIssuer), n.namespace
	if by.IssuerRef.Kind == v2alpha1.IssuerKindClusterIssuer {
		kind, namespace = string(v2alpha1.IssuerKindClusterIssuer), ""
	}
	n.add(field+".certManager.issuerRef.name", versionCertManager, kind, namespace, by.IssuerRef.Name)
}

// missingObjects returns what a resource names and is not there. What could not be looked for counts as existing.
func missingObjects(ctx context.Context, facts Facts, resource Resource) []MissingObject {
	var out []MissingObject
	for _, f := range resource.named() {
		if f.object.Name == "" {
			continue // The definition says so.
		}
		missing := MissingObject{Field: f.field}
		switch facts.Exists(ctx, resource.Object().GetNamespace(), f.object) {
		case Missing:
			missing.Message, missing.Remedy = fmt.Sprintf("%s %s does not exist", f.object.Kind, f.object.Name), "create it"
			missing.Alternative = "correct the name"
			if f.object.Kind == "ServiceAccount" {
				missing.Remedy = "create it with its Role and RoleBinding" // OpenBao's pods label themselves.
			}
			if facts.Audience() == FileOwner {
				missing.Message, missing.Remedy = fmt.Sprintf("%s %s is not among the files", f.object.Kind, f.object.Name), "correct the name, unless the cluster has it"
				missing.Alternative = ""
			}
		case WithoutKey:
			missing.Field = f.keyField
			missing.Message, missing.Remedy = fmt.Sprintf("%s %s has no key %s", f.object.Kind, f.object.Name, f.object.Key), "add it"
			missing.Alternative = "correct the key"
		case Present, Unknown, Deferred, Unreadable:
			continue
		}
		if !slices.Contains(out, missing) {
			out = append(out, missing)
		}
	}
	return out
}

// missingFaults are warnings, since a GitOps tool may create the objects a second later.
func missingFaults(in Inputs) []finding.Fault {
	out := make([]finding.Fault, 0, len(in.Missing))
	for _, m := range in.Missing {
		out = append(out, m.Fault())
	}
	return out
}

func (in Inputs) isMissing(field string) bool {
	return slices.ContainsFunc(in.Missing, func(m MissingObject) bool { return m.Field == field })
}
