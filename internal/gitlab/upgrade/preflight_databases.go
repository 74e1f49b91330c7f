package upgrade

import (
	"encoding/json"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
)

// database describes the PostgreSQL database of the registry, Praefect or OpenBao. The preflight Job, which checks
// servers before an upgrade, mounts only Rails' configuration, so it gets these databases through its environment.
//
// The JSON keys follow Rails' database.yml. The Job reports a database without a host or a password as not checked.
type database struct {
	Host    string `json:"host,omitempty"`
	Port    string `json:"port,omitempty"`
	Name    string `json:"database,omitempty"`
	User    string `json:"username,omitempty"`
	SSLMode string `json:"sslmode,omitempty"`
	// Versioned is true if GitLab's minimum version of PostgreSQL applies to this database.
	Versioned bool `json:"versioned,omitempty"`

	// password refers to the Secret key that holds the password. It is nil if none was found.
	password *corev1.SecretKeySelector
}

// The configuration files are templates, so a YAML, TOML or JSON parser cannot read them.
var (
	// registrySection captures the indented lines below "database:".
	registrySection = regexp.MustCompile(`(?m)^database:\n((?:  .*\n|\n)+)`)
	// praefectSection captures the lines between "[database]" and the next table.
	praefectSection = regexp.MustCompile(`(?m)^\[database\]\n((?:[^\[\n].*\n?|\n)+)`)
	// openBaoURL captures the quoted URL in `"connection_url": "postgres://u@bao:5433/vault"`.
	openBaoURL = regexp.MustCompile(`"connection_url":\s*("[^"]*")`)
	// settingLine captures the key and the value of `  host: "db"` or `host = '127.0.0.1'`. It skips nested keys.
	settingLine = regexp.MustCompile(`(?m)^(?:  )?(\w+)(?::| =) *['"]?([^'"\n]*)`)
)

// findComponentDatabases returns the databases that the rendered ConfigMaps configure, by component.
func findComponentDatabases(objects []*unstructured.Unstructured) map[string]database {
	databases := map[string]database{}
	for _, obj := range objects {
		if obj.GetKind() != "ConfigMap" {
			continue
		}

		component := layout.ComponentOf(obj)
		if db, found := parseDatabase(obj, component); found {
			databases[component] = db.withPasswordFrom(componentPodSpecs(objects, component))
		}
	}

	return databases
}

// parseDatabase reads the database settings from a ConfigMap of a component.
func parseDatabase(configMap *unstructured.Unstructured, component string) (db database, found bool) {
	switch component {
	case layout.Registry:
		settings := parseSection(registrySection, configMapFile(configMap, layout.RegistrySettings))
		enabled := settings["enabled"] != "" && settings["enabled"] != "false"
		return databaseFromSettings(settings), enabled
	case layout.Praefect:
		settings := parseSection(praefectSection, configMapFile(configMap, layout.PraefectSettings))
		return databaseFromSettings(settings), len(settings) > 0
	case layout.OpenBao:
		if match := openBaoURL.FindStringSubmatch(configMapFile(configMap, layout.OpenBaoSettings)); match != nil {
			return databaseFromURL(match[1]), true
		}
	}

	return database{}, false
}

// parseSection returns the settings in the section of a file that the pattern captures.
func parseSection(pattern *regexp.Regexp, file string) map[string]string {
	section := pattern.FindStringSubmatch(file)
	if section == nil {
		return nil
	}

	settings := map[string]string{}
	for _, match := range settingLine.FindAllStringSubmatch(section[1], -1) {
		settings[match[1]] = strings.TrimSpace(match[2])
	}
	return settings
}

func databaseFromSettings(settings map[string]string) database {
	return database{
		Host:      settings["host"],
		Port:      settings["port"],
		Name:      settings["dbname"],
		User:      settings["user"],
		SSLMode:   settings["sslmode"],
		Versioned: true,
	}
}

// databaseFromURL parses a connection URL that is quoted as a JSON string. An invalid URL gives an empty database.
func databaseFromURL(quotedURL string) database {
	var rawURL string
	if err := json.Unmarshal([]byte(quotedURL), &rawURL); err != nil {
		return database{}
	}

	address, err := url.Parse(rawURL)
	if err != nil {
		return database{}
	}

	return database{
		Host:    address.Hostname(),
		Port:    address.Port(),
		Name:    strings.TrimPrefix(address.Path, "/"),
		User:    address.User.Username(),
		SSLMode: address.Query().Get("sslmode"),
	}
}

// withPasswordFrom adds the password that the component's own pods use.
// It returns an empty database if the pods connect through a proxy sidecar, which the preflight cannot reach.
func (d database) withPasswordFrom(pods []corev1.PodSpec) database {
	isLoopback := slices.Contains([]string{"127.0.0.1", "localhost", "::1"}, d.Host)
	if isLoopback && slices.ContainsFunc(pods, hasSidecar) {
		return database{}
	}

	for _, pod := range pods {
		if password := findDatabasePassword(pod); password != nil {
			d.password = password
			break
		}
	}
	return d
}

func hasSidecar(pod corev1.PodSpec) bool {
	isNativeSidecar := func(container corev1.Container) bool { return container.RestartPolicy != nil }
	return len(pod.Containers) > 1 || slices.ContainsFunc(pod.InitContainers, isNativeSidecar)
}

// findDatabasePassword returns the Secret key that a pod mounts as its password file or reads into PGPASSWORD, or nil.
func findDatabasePassword(pod corev1.PodSpec) *corev1.SecretKeySelector {
	for _, file := range secretFiles(pod) {
		if file.IsDatabasePassword() {
			return optionalKeyRef(file)
		}
	}

	for _, container := range pod.Containers {
		for _, env := range container.Env {
			if env.Name == "PGPASSWORD" && env.ValueFrom != nil {
				return env.ValueFrom.SecretKeyRef
			}
		}
	}
	return nil
}

// databaseEnv returns the environment variables that pass the databases and their passwords to the preflight script.
func databaseEnv(databases map[string]database) []corev1.EnvVar {
	if len(databases) == 0 {
		return nil
	}

	encoded, _ := json.Marshal(databases) // Strings and booleans always encode.

	// The kubelet would expand $(NAME) in a setting.
	escaped := strings.ReplaceAll(string(encoded), "$", "$$")
	env := []corev1.EnvVar{{Name: "PREFLIGHT_DATABASES", Value: escaped}}

	for _, component := range slices.Sorted(maps.Keys(databases)) {
		password := databases[component].password
		if password == nil {
			continue
		}

		password.Optional = new(true) // The Secret may not exist until the upgrade generates it.
		env = append(env, corev1.EnvVar{
			Name:      "PREFLIGHT_PASSWORD_" + strings.ToUpper(component),
			ValueFrom: &corev1.EnvVarSource{SecretKeyRef: password},
		})
	}

	return env
}
