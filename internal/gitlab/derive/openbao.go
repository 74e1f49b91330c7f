package derive

import (
	"cmp"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// openBaoDefaultPort is the port of PostgreSQL in the defaults of OpenBao's subchart.
const openBaoDefaultPort = 5432

// setOpenBao turns on both GitLab's side and the bundled subchart. An administrator prepares the account and its Role,
// so the chart creates neither.
func setOpenBao(b *values.Builder, o *v2alpha1.OpenBao) {
	if o == nil {
		return
	}
	b.Set("spec.openbao", true, "global", "openbao", "enabled")
	b.Set("spec.openbao", true, "openbao", "install")
	b.Set("spec.openbao.serviceAccount.name", o.ServiceAccount.Name, "openbao", "serviceAccount", "name")
	b.Set(operatorOwn, false, "openbao", "serviceAccount", "create")
	b.Set(operatorOwn, false, "openbao", "role", "create")

	const field = "spec.openbao.postgresql"
	b.Set(field+".host", o.PostgreSQL.Host, "global", "openbao", "psql", "host")
	setSecretKey(b, field+".passwordSecretRef", o.PostgreSQL.PasswordSecretRef, "global", "openbao", "psql", "password")
	if o.PostgreSQL.Port != 0 {
		b.Set(field+".port", o.PostgreSQL.Port, "global", "openbao", "psql", "port")
	}
	if o.PostgreSQL.Database != "" {
		b.Set(field+".database", o.PostgreSQL.Database, "global", "openbao", "psql", "database")
	}
	if o.PostgreSQL.Username != "" {
		b.Set(field+".username", o.PostgreSQL.Username, "global", "openbao", "psql", "username")
	}
}

// setOpenBaoPort repeats the port of OpenBao's database for the subchart, whose default wins over the global value.
func setOpenBaoPort(b *values.Builder, openBao *v2alpha1.OpenBao, chartVersion string, written []values.Layer) {
	// An older chart would combine this port with the host of GitLab's own database.
	if openBao == nil || !FieldOpenBaoPostgreSQL.IsReadBy(chartVersion) {
		return
	}

	database := openBao.PostgreSQL
	if database.Port == 0 || database.Port == openBaoDefaultPort {
		return
	}

	// The port does not apply if chart values replace it, or send OpenBao to another host or port, such as a
	// pooler's. The backup then still uses the field.
	chartValues := values.Merge(written...)
	connection := []string{"openbao", "config", "storage", "postgresql", "connection"}
	if host := textAt(chartValues, under(connection, "host")...); host != "" && host != database.Host {
		return
	}
	for _, path := range [][]string{{"global", "openbao", "psql", "port"}, under(connection, "port")} {
		if port, isSet := numberAt(chartValues, path...); isSet && port != int(database.Port) {
			return
		}
	}

	b.Set("spec.openbao.postgresql.port", database.Port, under(connection, "port")...)
}

// defaultOpenBaoGateway attaches OpenBao's route to the Gateway of the other routes, which the subchart ignores.
// It is a default, because OpenBao may have an internal Gateway on purpose.
func defaultOpenBaoGateway(b *values.Builder, core *v2alpha1.GitLabCore, chartVersion string, written []values.Layer) {
	networking := core.Spec.Networking
	if networking == nil || networking.Gateway == nil || !FieldGateway.IsReadBy(chartVersion) {
		return
	}

	merged := values.Merge(append([]values.Layer{b.Layer()}, written...)...)
	if isInstalled, _ := switchAt(merged, "openbao", "install"); !isInstalled {
		return
	}

	// The route cannot name a namespace, so the name of a Gateway elsewhere would select a different Gateway.
	namespace := cmp.Or(textAt(merged, "global", "gatewayApi", "gatewayRef", "namespace"), core.Namespace)
	isReplaced := textAt(merged, "global", "gatewayApi", "gatewayRef", "name") != networking.Gateway.Name
	if namespace != core.Namespace || isReplaced {
		return
	}

	b.Set(operatorOwn, networking.Gateway.Name, "openbao", "gatewayRoute", "gatewayName")
}
