package plan

import (
	"fmt"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// The ports that ClickHouse serves by default.
const (
	clickHouseNativePort    = "9000"
	clickHouseNativeTLSPort = "9440"
	clickHouseHTTPPort      = "8123"
	clickHouseHTTPSPort     = "8443"
)

// clickHouseConnection is a connection of a Siphon or an Orbit to ClickHouse, as its merged values describe it.
type clickHouseConnection struct {
	effective values.Effective
	ssl       addOnSetting
	port      addOnSetting
	// tlsPort is the default port of the connection's protocol with TLS.
	tlsPort string
}

// addOnSetting is a chart value of a Siphon or an Orbit.
type addOnSetting struct {
	path values.Path
	// field is the structured field that sets the value. It is empty if there is no such field.
	field string
}

func sinkConnection(siphon values.Effective) clickHouseConnection {
	sink := values.Path{"siphonConnectionConfigMap", "data", "connection", "clickhouse"}
	return clickHouseConnection{
		effective: siphon,
		ssl:       addOnSetting{path: slices.Concat(sink, values.Path{"ssl"}), field: "spec.sink.ssl"},
		port:      addOnSetting{path: slices.Concat(sink, values.Path{"port"}), field: "spec.sink.port"},
		tlsPort:   clickHouseNativeTLSPort,
	}
}

func graphConnection(orbit values.Effective) clickHouseConnection {
	return clickHouseConnection{
		effective: orbit,
		ssl:       addOnSetting{path: values.Path{"clickhouse", "graph", "ssl"}, field: "spec.graph.ssl"},
		port:      addOnSetting{path: values.Path{"clickhouse", "graph", "httpPort"}, field: "spec.graph.port"},
		tlsPort:   clickHouseHTTPSPort,
	}
}

func datalakeConnection(orbit values.Effective) clickHouseConnection {
	return clickHouseConnection{
		effective: orbit,
		ssl:       addOnSetting{path: values.Path{"clickhouse", "datalake", "ssl"}},
		port:      addOnSetting{path: values.Path{"clickhouse", "datalake", "httpPort"}},
		tlsPort:   clickHouseHTTPSPort,
	}
}

func (c clickHouseConnection) usesTLS() bool {
	ssl, _ := c.effective.Lookup(c.ssl.path)
	return ssl == true
}

func (c clickHouseConnection) isInChartValues(setting addOnSetting) bool {
	_, found := c.effective.Lookup(setting.path)
	return found && c.effective.Origin(setting.path).Kind == values.FreeForm
}

// fieldOf returns the field in which an edit of the setting takes effect.
func (c clickHouseConnection) fieldOf(setting addOnSetting) string {
	if setting.field == "" || c.isInChartValues(setting) {
		return setting.path.Under("spec.chart.values")
	}
	return setting.field
}

// plainPortWarnings reports TLS on a port that ClickHouse serves without TLS by default. The connection uses
// defaultPort if the values have no port.
func (c clickHouseConnection) plainPortWarnings(defaultPort string) []finding.Fault {
	port := defaultPort
	if value, found := c.effective.Lookup(c.port.path); found && value != nil {
		port = fmt.Sprint(value)
	}

	isPlainPort := port == clickHouseNativePort || port == clickHouseHTTPPort
	if !c.usesTLS() || !isPlainPort {
		return nil
	}

	message := fmt.Sprintf("turns TLS on for port %s, which ClickHouse serves without TLS by default", port)
	remedy := fmt.Sprintf("set %s to %s, or to your server's TLS port", c.fieldOf(c.port), c.tlsPort)
	fault := chartcheck.Fault(finding.Warning, finding.SettingInvalid, c.fieldOf(c.ssl), message)
	return []finding.Fault{fault.Advise(remedy)}
}

// orbitPortWarnings reports TLS on a plain port, once for each place that needs an edit.
func orbitPortWarnings(orbit values.Effective) []finding.Fault {
	faults := graphConnection(orbit).plainPortWarnings(clickHouseHTTPPort)
	if derive.DatalakeFollowsGraph(orbit) {
		return faults
	}
	return append(faults, datalakeConnection(orbit).plainPortWarnings(clickHouseHTTPPort)...)
}

// plainDatalakeWarnings reports an Orbit that reads the datalake over plain HTTP, although its Siphon writes there with
// TLS. A user who wrote ssl: false for the datalake has chosen that, and gets no warning.
func (r orbitResource) plainDatalakeWarnings(in Inputs) []finding.Fault {
	siphon := in.Dependencies.Siphon.Object
	if siphon == nil {
		return nil
	}

	// Each resource reports by itself that its values cannot be derived.
	siphonLayers, err := derive.Siphon(siphon, derive.SiphonFacts{})
	if err != nil || !sinkConnection(values.Merge(siphonLayers...)).usesTLS() {
		return nil
	}
	orbitLayers, err := r.layers(in)
	if err != nil {
		return nil
	}

	orbit := values.Merge(orbitLayers...)
	datalake := datalakeConnection(orbit)
	if datalake.usesTLS() || datalake.isInChartValues(datalake.ssl) {
		return nil
	}

	toEdit := datalake
	if derive.DatalakeFollowsGraph(orbit) {
		toEdit = graphConnection(orbit)
	}

	message := fmt.Sprintf(
		"Orbit sends the datalake's password over plain HTTP, although Siphon %s writes to the datalake with TLS",
		siphon.Name,
	)
	remedy := fmt.Sprintf("set %s to true and %s to %s, or to your server's HTTPS port",
		toEdit.fieldOf(toEdit.ssl), toEdit.fieldOf(toEdit.port), toEdit.tlsPort)
	fault := chartcheck.Fault(finding.Warning, finding.SettingInvalid, "spec.datalake", message)
	return []finding.Fault{fault.Advise(remedy)}
}
