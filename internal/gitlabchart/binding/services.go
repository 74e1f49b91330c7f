package binding

import (
	"fmt"
	"maps"
	"net/url"
	"path"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// readPraefect finds the virtual storages, their nodes and the database. The file is a template,
// which no TOML parser reads.
func (r *reader) readPraefect() {
	section := ""
	database := map[string]string{}
	for line := range strings.Lines(r.text(layout.Praefect, layout.PraefectSettings)) {
		line = strings.TrimSpace(line)
		name, value, _ := strings.Cut(line, " = ")
		value = strings.Trim(value, `'"`)
		switch {
		case strings.HasPrefix(line, "["):
			section = strings.Trim(line, "[]")
		case section == "virtual_storage" && name == "name":
			r.virtual = append(r.virtual, value)
		case section == "virtual_storage.node" && name == "storage" && len(r.virtual) > 0:
			r.add(PraefectNode, value, Place{Type: typeStorage, Name: r.virtual[len(r.virtual)-1]})
		case section == "database":
			database[name] = value
		}
	}

	r.addPlace(databaseOf(praefect, ""), r.database(database["host"], database["port"], database["dbname"]))
}

// readRegistry finds where the images and their metadata are.
func (r *reader) readRegistry() {
	settings := r.decode(layout.Registry, layout.RegistrySettings)
	pods := r.workloads(layout.Registry)
	if len(settings) == 0 || len(pods) == 0 {
		return
	}

	secret, hasSecret := r.secret(layout.SecretFile.IsRegistryStorage, layout.Registry)
	switch storage := table(settings, "storage"); {
	case hasSecret:
		r.add(RegistryStorage, "", secretKey(secret))
	case r.isSet("registry.storage.secret"): // The chart mounts it in a way that we do not know.
	case storage["s3"] != nil:
		r.add(RegistryStorage, "", Place{Type: typeMinIO, Name: references.Text(values.At(storage, "s3", "bucket"))})
	case storage["filesystem"] != nil:
		r.add(RegistryStorage, "", volumeAt(pods[0], values.StringAt(storage, "filesystem", "rootdirectory")))
	case len(storage) > 0 && storage["gcs"] == nil && storage["azure"] == nil && storage["s3_v2"] == nil && storage["azure_v2"] == nil:
		r.add(RegistryStorage, "", Place{Type: typeNoStorage})
	}

	db := table(settings, "database")
	if asked := r.value("registry.database.enabled"); db["enabled"] == nil && (asked == true || asked == "prefer") {
		return // The chart configures it in a way that we do not know.
	}

	switch fmt.Sprint(db["enabled"]) {
	case "true":
		r.add(RegistryMetadata, "", Place{Type: typeInDatabase})
	case "prefer":
		r.add(RegistryMetadata, "", Place{Type: typePreferDatabase})
	default:
		r.add(RegistryMetadata, "", Place{Type: typeInStorage})
		return
	}

	r.addPlace(databaseOf(registry, ""), r.database(db["host"], db["port"], db["dbname"]))
}

// readOpenBao finds the database and the seal.
func (r *reader) readOpenBao() {
	settings := r.decode(layout.OpenBao, layout.OpenBaoSettings)
	at := address(values.StringAt(settings, "storage", "postgresql", "connection_url"))
	r.addPlace(databaseOf(openBao, ""), r.database(at.Hostname(), at.Port(), strings.Trim(at.Path, "/")))

	seals := table(settings, "seal")
	for _, kind := range slices.Sorted(maps.Keys(seals)) {
		key := func(which string) (id, file string) {
			written := values.StringAt(seals[kind], which+"_key")
			if strings.HasPrefix(written, "file://") { // Anything else is the key itself.
				file = path.Base(written)
			}
			return values.StringAt(seals[kind], which+"_key_id") + values.StringAt(seals[kind], "kms_key_id"), file
		}
		place := Place{Type: typeSeal, Provider: kind}
		place.Name, place.Key = key("current")
		if values.StringAt(seals[kind], "previous_key_id") != "" {
			place.PreviousName, place.PreviousKey = key("previous")
		}

		r.add(Seal, "", place)
		for _, which := range []string{"current", "previous"} {
			if file, isFile := strings.CutPrefix(values.StringAt(seals[kind], which+"_key"), "file://"); isFile {
				id, _ := key(which)
				r.add(UnsealField, id, r.secretAt(file, layout.OpenBao))
			}
		}
	}
}

// serverAddress takes a URL with credentials apart. It is empty where a password with a slash would
// be taken for the path.
func serverAddress(text string) url.URL {
	at := address(text)
	query, _, found := strings.Cut(at.RawQuery, "@")
	// As in /database?user=name@server, which Azure asks for.
	inParameter := at.Path != "" && strings.Contains(query, "=")
	if strings.Contains(at.Path+at.Fragment, "@") || (found && !inParameter) {
		return url.URL{}
	}
	return at
}
