package plan

import (
	"cmp"
	"fmt"
	"net/url"
	"slices"

	"github.com/portcullis-operator/portcullis/internal/chartcheck"
	"github.com/portcullis-operator/portcullis/internal/finding"
	"github.com/portcullis-operator/portcullis/internal/gitlab/derive"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// clickHouseProtocol is one of ClickHouse's two protocols, with the ports on which it is served by default.
type clickHouseProtocol struct {
	name      string
	plainPort string
	tlsPort   string
}

func nativeProtocol() clickHouseProtocol {
	return clickHouseProtocol{name: "the native protocol", plainPort: "9000", tlsPort: "9440"}
}

func httpProtocol() clickHouseProtocol {
	return clickHouseProtocol{name: "HTTP", plainPort: "8123", tlsPort: "8443"}
}

// clickHouseConnection is a connection of a Siphon or an Orbit to ClickHouse, as its merged values describe it.
type clickHouseConnection struct {
	effective values.Effective
	ssl       addOnSetting
	port      addOnSetting
	// protocol is the protocol that the add-on speaks.
	protocol clickHouseProtocol
	// otherProtocol is the protocol that the add-on does not speak.
	otherProtocol clickHouseProtocol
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
		effective:     siphon,
		ssl:           addOnSetting{path: slices.Concat(sink, values.Path{"ssl"}), field: "spec.sink.ssl"},
		port:          addOnSetting{path: slices.Concat(sink, values.Path{"port"}), field: "spec.sink.port"},
		protocol:      nativeProtocol(),
		otherProtocol: httpProtocol(),
	}
}

func graphConnection(orbit values.Effective) clickHouseConnection {
	return clickHouseConnection{
		effective:     orbit,
		ssl:           addOnSetting{path: values.Path{"clickhouse", "graph", "ssl"}, field: "spec.graph.ssl"},
		port:          addOnSetting{path: values.Path{"clickhouse", "graph", "httpPort"}, field: "spec.graph.port"},
		protocol:      httpProtocol(),
		otherProtocol: nativeProtocol(),
	}
}

func datalakeConnection(orbit values.Effective) clickHouseConnection {
	return clickHouseConnection{
		effective:     orbit,
		ssl:           addOnSetting{path: values.Path{"clickhouse", "datalake", "ssl"}},
		port:          addOnSetting{path: values.Path{"clickhouse", "datalake", "httpPort"}},
		protocol:      httpProtocol(),
		otherProtocol: nativeProtocol(),
	}
}

func (c clickHouseConnection) usesTLS() bool {
	ssl, _ := c.effective.Lookup(c.ssl.path)
	return ssl == true
}

func (s addOnSetting) isInChartValues(effective values.Effective) bool {
	_, found := effective.Lookup(s.path)
	return found && effective.Origin(s.path).Kind == values.FreeForm
}

// fieldIn returns the field in which an edit of the setting takes effect.
func (s addOnSetting) fieldIn(effective values.Effective) string {
	if s.field == "" || s.isInChartValues(effective) {
		return s.path.Under("spec.chart.values")
	}
	return s.field
}

func (c clickHouseConnection) sslField() string  { return c.ssl.fieldIn(c.effective) }
func (c clickHouseConnection) portField() string { return c.port.fieldIn(c.effective) }

// portWarnings reports a port on which ClickHouse by default serves another protocol, or no TLS.
func (c clickHouseConnection) portWarnings() []finding.Fault {
	port := cmp.Or(textIn(c.effective, c.port.path), c.protocol.plainPort)
	isOtherPlainPort := port == c.otherProtocol.plainPort
	isPlainPort := isOtherPlainPort || port == c.protocol.plainPort
	isRefusedByCRD := isOtherPlainPort && c.portField() == c.port.field

	switch {
	case isPlainPort && c.usesTLS():
		return []finding.Fault{c.plainPortWarning(port)}
	case port == c.otherProtocol.tlsPort, isOtherPlainPort && !isRefusedByCRD:
		return []finding.Fault{c.otherProtocolWarning(port)}
	default:
		return nil
	}
}

func (c clickHouseConnection) plainPortWarning(port string) finding.Fault {
	message := fmt.Sprintf("turns TLS on for port %s, which ClickHouse serves without TLS by default", port)
	remedy := fmt.Sprintf("set %s to %s, or to your server's TLS port", c.portField(), c.protocol.tlsPort)
	return chartcheck.Fault(finding.Warning, finding.SettingInvalid, c.sslField(), message).Advise(remedy)
}

// otherProtocolWarning never advises a plain port in place of a TLS port, because the server may have no other.
func (c clickHouseConnection) otherProtocolWarning(port string) finding.Fault {
	edit, wanted := c.portField(), c.protocol.plainPort
	if port == c.otherProtocol.tlsPort {
		wanted = c.protocol.tlsPort
		if !c.usesTLS() {
			edit = c.sslField() + " to true and " + edit
		}
	}

	remedy := fmt.Sprintf("set %s to %s, or to your server's port for %s", edit, wanted, c.protocol.name)
	return wrongProtocolWarning(c.portField(), port, c.otherProtocol, c.protocol).Advise(remedy)
}

func wrongProtocolWarning(field, port string, served, used clickHouseProtocol) finding.Fault {
	message := fmt.Sprintf("ClickHouse serves %s on port %s by default, but this connection uses %s",
		served.name, port, used.name)
	fault := chartcheck.Fault(finding.Warning, finding.SettingInvalid, field, message)
	return fault.WithSource("ClickHouse documentation, Network ports")
}

// gitLabPortWarnings reports a port of the native protocol in the URL at which GitLab reaches ClickHouse over HTTP.
func gitLabPortWarnings(core values.Effective) []finding.Fault {
	path := values.Path{"global", "clickhouse", "main", "url"}
	origin := core.Origin(path)
	address, err := url.Parse(textIn(core, path))
	if err != nil || origin.Sensitive || !derive.ClickHouseConfigured(core) {
		return nil
	}

	native, http := nativeProtocol(), httpProtocol()
	port := address.Port()
	if port != native.plainPort && port != native.tlsPort {
		return nil
	}

	scheme, wanted := "http", http.plainPort
	if address.Scheme == "https" || port == native.tlsPort {
		scheme, wanted = "https", http.tlsPort
	}
	remedy := fmt.Sprintf("use %s:// with port %s, or with your server's port for %s", scheme, wanted, http.name)
	return []finding.Fault{wrongProtocolWarning(origin.Field, port, native, http).Advise(remedy).At(origin)}
}

// orbitPortWarnings reports the wrong ports of an Orbit, once for each place that needs an edit.
func orbitPortWarnings(orbit values.Effective) []finding.Fault {
	faults := graphConnection(orbit).portWarnings()
	if derive.DatalakeFollowsGraph(orbit) {
		return faults
	}
	return append(faults, datalakeConnection(orbit).portWarnings()...)
}

// plainDatalakeFaults refuses an Orbit that reads the datalake over plain HTTP, although its Siphon writes there with
// TLS. A user who wrote ssl: false for the datalake has chosen that, and is not refused.
func (r orbitResource) plainDatalakeFaults(in Inputs) []finding.Fault {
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
	if datalake.usesTLS() || datalake.ssl.isInChartValues(orbit) {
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
		toEdit.sslField(), toEdit.portField(), toEdit.protocol.tlsPort)
	fault := finding.Fault{
		Code:    finding.SettingInvalid,
		Field:   "spec.datalake",
		Message: message,
		Remedy:  remedy,
		Fixes:   []finding.Fix{{When: "to keep plain HTTP", Do: "set " + datalake.sslField() + " to false"}},
		Value:   finding.Digest("the datalake's password without TLS"),
	}
	return []finding.Fault{fault.AsPreventive()}
}
