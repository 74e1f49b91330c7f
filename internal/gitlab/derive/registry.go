package derive

import (
	"slices"

	"github.com/portcullis-operator/portcullis/internal/values"
)

// defaultRegistryClient turns the registry off for Rails while its pods are off. The chart has a
// switch for each, and Rails cannot delete or transfer a project while it calls a registry that
// does not exist.
func defaultRegistryClient(b *values.Builder, written []values.Layer) {
	e := values.Merge(append([]values.Layer{b.Layer()}, written...)...)
	if pods, set := e.Lookup(values.Path{"registry", "enabled"}); set && pods == false && !namesOtherRegistry(e) {
		b.Set(operatorOwn, false, "global", "registry", "enabled")
	}
}

// namesOtherRegistry reports whether the values give Rails a registry outside the release. The
// public host alone counts: Rails issues the tokens of that registry only while its switch is on.
func namesOtherRegistry(e values.Effective) bool {
	otherService := func(name string) bool { return name != "" && name != "registry" }
	for _, part := range []values.Path{{"global"}, {"gitlab", "webservice"}, {"gitlab", "sidekiq"}, {"gitlab", "toolbox"}} {
		text := func(path ...string) string { return textAt(e, slices.Concat(part, values.Path{"registry"}, path)...) }
		if text("host") != "" || text("api", "host") != "" || otherService(text("api", "serviceName")) {
			return true
		}
	}
	return otherService(textAt(e, "global", "hosts", "registry", "serviceName"))
}
