package binding

import (
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
	"github.com/portcullis-operator/portcullis/internal/kube/references"
	"github.com/portcullis-operator/portcullis/internal/values"
)

// This file finds where the GitLab services that do not run Rails keep their data: Praefect, the container registry
// and OpenBao.

// readPraefect records Praefect's virtual storages, their Gitaly nodes and its database. The configuration is a
// template that a TOML parser would reject, so it is scanned for "[section]" and "key = 'value'" lines.
func (r *reader) readPraefect() {
	section := ""
	database := map[string]string{}
	for line := range strings.Lines(r.fileText(layout.Praefect, layout.PraefectSettings)) {
		line = strings.TrimSpace(line)
		if strings.HasPrefix(line, "[") {
			section = strings.Trim(line, "[]")
			continue
		}

		key, value, _ := strings.Cut(line, " = ")
		value = strings.Trim(value, `'"`)
		switch {
		case section == "virtual_storage" && key == "name":
			r.virtualStorages = append(r.virtualStorages, value)
		case section == "virtual_storage.node" && key == "storage" && len(r.virtualStorages) > 0:
			currentStorage := r.virtualStorages[len(r.virtualStorages)-1]
			r.add(PraefectNode, value, Place{Type: typeStorage, Name: currentStorage})
		case section == "database":
			database[key] = value
		}
	}

	r.addByID(databaseID(praefect, ""), r.databasePlace(database["host"], database["port"], database["dbname"]))
}

// readRegistry records where the registry keeps its images and their metadata.
func (r *reader) readRegistry() {
	settings := r.decodeFile(layout.Registry, layout.RegistrySettings)
	workloads := r.workloads(layout.Registry)
	if len(settings) == 0 || len(workloads) == 0 {
		return
	}

	r.add(RegistryStorage, "", r.registryStoragePlace(workloads[0], mapAt(settings, "storage")))
	r.readRegistryMetadata(mapAt(settings, "database"))
}

// registryStoragePlace returns the location of the images, or the zero Place if it is unknown.
// A Secret with storage settings takes precedence over the storage section that the chart renders.
func (r *reader) registryStoragePlace(workload *unstructured.Unstructured, storage map[string]any) Place {
	if file, found := r.findSecretFile(layout.SecretFile.IsRegistryStorage, layout.Registry); found {
		return secretKeyPlace(file)
	}
	if r.isSet("registry.storage.secret") {
		return Place{} // The chart mounts the Secret in a way that is not recognised.
	}

	otherDrivers := []string{"gcs", "azure", "s3_v2", "azure_v2"}
	hasOtherDriver := slices.ContainsFunc(otherDrivers, func(driver string) bool { return storage[driver] != nil })

	switch {
	case storage["s3"] != nil:
		return Place{Type: typeMinIO, Name: references.ScalarText(values.At(storage, "s3", "bucket"))}
	case storage["filesystem"] != nil:
		return volumeAt(workload, values.StringAt(storage, "filesystem", "rootdirectory"))
	case len(storage) > 0 && !hasOtherDriver:
		return Place{Type: typeNoStorage}
	default:
		return Place{}
	}
}

// readRegistryMetadata records whether the registry keeps its metadata in a database, and if so, in which database.
func (r *reader) readRegistryMetadata(database map[string]any) {
	requestedMode := r.chartValue("registry.database.enabled")
	expectsDatabase := requestedMode == true || requestedMode == "prefer"
	if expectsDatabase && database["enabled"] == nil {
		return // The chart configures the database in a way that is not recognised.
	}

	switch fmt.Sprint(database["enabled"]) { // The setting is a boolean or a string.
	case "true":
		r.add(RegistryMetadata, "", Place{Type: typeInDatabase})
	case "prefer":
		r.add(RegistryMetadata, "", Place{Type: typePreferDatabase})
	default:
		r.add(RegistryMetadata, "", Place{Type: typeInStorage})
		return
	}

	r.addByID(databaseID(registry, ""), r.databasePlace(database["host"], database["port"], database["dbname"]))
}

// readOpenBao records OpenBao's database, the seal that is needed to decrypt it, and the settings that it stores there.
func (r *reader) readOpenBao() {
	settings := r.decodeFile(layout.OpenBao, layout.OpenBaoSettings)

	address := parseURL(values.StringAt(settings, "storage", "postgresql", "connection_url"))
	database := r.databasePlace(address.Hostname(), address.Port(), strings.Trim(address.Path, "/"))
	r.addByID(databaseID(openBao, ""), database)

	seals := mapAt(settings, "seal")
	for _, provider := range slices.Sorted(maps.Keys(seals)) {
		r.readSeal(provider, seals[provider])
	}

	if len(settings) > 0 {
		r.readOpenBaoLogin(settings)
		r.readAuditDevices(settings)
	}
}

// readSeal records a seal, and the Secret key from which each of its key files is mounted.
func (r *reader) readSeal(provider string, seal any) {
	current := parseSealKey(seal, "current")
	previous := parseSealKey(seal, "previous")

	place := Place{Type: typeSeal, Provider: provider, Name: current.id, Key: current.fileName}
	if values.StringAt(seal, "previous_key_id") != "" {
		place.PreviousName = previous.id
		place.PreviousKey = previous.fileName
	}
	r.add(Seal, "", place)

	for _, key := range []sealKey{current, previous} {
		if key.fileName != "" {
			r.add(UnsealField, key.id, r.secretKeyAt(key.filePath, layout.OpenBao))
		}
	}
}

// lacksUnsealKeyMount reports whether OpenBao's seal reads a key file that lies in none of its volumes.
func (r *reader) lacksUnsealKeyMount() bool {
	for _, workload := range r.workloads(layout.OpenBao) {
		seal := mapAt(r.decodeFile(layout.OpenBao, layout.OpenBaoSettings), "seal", "static")
		for _, key := range []sealKey{parseSealKey(seal, "current"), parseSealKey(seal, "previous")} {
			isKnownFile := key.filePath != "" && !values.Unknown(key.filePath)
			if isKnownFile && findInnermostMount(podSpecOf(workload), key.filePath) == nil {
				return true
			}
		}
	}
	return false
}

// sealKey refers to a key of OpenBao's seal. A key that is not read from a file has only an ID.
type sealKey struct {
	id       string
	filePath string
	fileName string
}

// parseSealKey reads the "current" or the "previous" key from the settings of a seal,
// such as {current_key_id: one, current_key: "file:///keys/one"}.
func parseSealKey(seal any, generation string) sealKey {
	// A static seal has the first of these IDs, and a KMS seal has the second.
	id := values.StringAt(seal, generation+"_key_id") + values.StringAt(seal, "kms_key_id")

	source := values.StringAt(seal, generation+"_key")
	filePath, isFile := strings.CutPrefix(source, "file://")
	if !isFile {
		return sealKey{id: id} // The setting may be the key itself, which must not be recorded.
	}
	return sealKey{id: id, filePath: filePath, fileName: path.Base(source)}
}
