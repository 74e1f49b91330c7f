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
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/portcullis-operator/portcullis/internal/gitlabchart/layout"
)

// database is a PostgreSQL database of a component other than Rails, in the words of database.yml.
// One without a host or a password is named as not checked.
type database struct {
	Host    string `json:"host,omitempty"`
	Port    string `json:"port,omitempty"`
	Name    string `json:"database,omitempty"`
	User    string `json:"username,omitempty"`
	SSLMode string `json:"sslmode,omitempty"`
	// Versioned says that GitLab's minimum version of PostgreSQL holds for it.
	Versioned bool `json:"versioned,omitempty"`

	password *corev1.SecretKeySelector
}

// The configuration files are templates, which no parser of their format reads.
var (
	registrySection = regexp.MustCompile(`(?m)^database:\n((?:  .*\n|\n)+)`)
	praefectSection = regexp.MustCompile(`(?m)^\[database\]\n((?:[^\[\n].*\n?|\n)+)`)
	openBaoURL      = regexp.MustCompile(`"connection_url":\s*("[^"]*")`)
	settingLine     = regexp.MustCompile(`(?m)^(?:  )?(\w+)(?::| =) *['"]?([^'"\n]*)`)
)

// otherDatabases finds the databases of the registry, Praefect and OpenBao in the configuration
// that the chart renders for them.
func otherDatabases(objects []*unstructured.Unstructured) map[string]database {
	found := map[string]database{}
	for _, o := range objects {
		if o.GetKind() != "ConfigMap" {
			continue
		}

		file := func(name string) string {
			text, _, _ := unstructured.NestedString(o.Object, "data", name)
			return text
		}
		switch component := layout.ComponentOf(o); component {
		case layout.Registry:
			if settings := section(
				registrySection,
				file(layout.RegistrySettings),
			); settings["enabled"] != "" &&
				settings["enabled"] != "false" {
				found[component] = fromSettings(settings).usedBy(objects, component)
			}
		case layout.Praefect:
			if settings := section(praefectSection, file(layout.PraefectSettings)); len(settings) > 0 {
				found[component] = fromSettings(settings).usedBy(objects, component)
			}
		case layout.OpenBao:
			if m := openBaoURL.FindStringSubmatch(file(layout.OpenBaoSettings)); m != nil {
				found[component] = fromURL(m[1]).usedBy(objects, component)
			}
		}
	}

	return found
}

func section(pattern *regexp.Regexp, text string) map[string]string {
	settings := map[string]string{}
	if m := pattern.FindStringSubmatch(text); m != nil {
		for _, line := range settingLine.FindAllStringSubmatch(m[1], -1) {
			settings[line[1]] = strings.TrimSpace(line[2])
		}
	}
	return settings
}

func fromSettings(s map[string]string) database {
	return database{
		Host:      s["host"],
		Port:      s["port"],
		Name:      s["dbname"],
		User:      s["user"],
		SSLMode:   s["sslmode"],
		Versioned: true,
	}
}

func fromURL(quoted string) database {
	var text string
	_ = json.Unmarshal([]byte(quoted), &text) // Without it there is no host.
	u, err := url.Parse(text)
	if err != nil {
		return database{}
	}
	return database{
		Host:    u.Hostname(),
		Port:    u.Port(),
		Name:    strings.TrimPrefix(u.Path, "/"),
		User:    u.User.Username(),
		SSLMode: u.Query().Get("sslmode"),
	}
}

// usedBy adds the password that the workload of a component gets. A database behind a proxy in that
// pod is out of reach.
func (d database) usedBy(objects []*unstructured.Unstructured, component string) database {
	own := slices.DeleteFunc(slices.Clone(objects), func(o *unstructured.Unstructured) bool {
		return layout.ComponentOf(o) != component
	})
	for _, spec := range podSpecs(own) {
		sidecar := len(spec.Containers) > 1 || slices.ContainsFunc(spec.InitContainers, func(c corev1.Container) bool {
			return c.RestartPolicy != nil
		})
		if sidecar && slices.Contains([]string{"127.0.0.1", "localhost", "::1"}, d.Host) {
			return database{}
		}
		if d.password == nil {
			d.password = passwordOf(spec)
		}
	}

	return d
}

func passwordOf(spec corev1.PodSpec) *corev1.SecretKeySelector {
	for _, file := range secretFiles(spec) {
		if file.IsDatabasePassword() {
			return optionalKey(file)
		}
	}
	for _, c := range spec.Containers {
		for _, env := range c.Env {
			if env.Name == "PGPASSWORD" && env.ValueFrom != nil {
				return env.ValueFrom.SecretKeyRef
			}
		}
	}
	return nil
}

func secretFiles(spec corev1.PodSpec) []layout.SecretFile {
	content, _ := runtime.DefaultUnstructuredConverter.ToUnstructured(&spec) // It was decoded from that form.
	return layout.SecretFiles(content)
}

func optionalKey(file layout.SecretFile) *corev1.SecretKeySelector {
	return &corev1.SecretKeySelector{
		LocalObjectReference: corev1.LocalObjectReference{Name: file.Secret},
		Key:                  file.Key,
		Optional:             new(true),
	}
}

// databaseEnv hands the databases to the script.
func databaseEnv(databases map[string]database) []corev1.EnvVar {
	if len(databases) == 0 {
		return nil
	}

	encoded, _ := json.Marshal(databases) // Strings always encode.
	env := []corev1.EnvVar{{Name: "PREFLIGHT_DATABASES", Value: strings.ReplaceAll(string(encoded), "$", "$$")}}
	for _, name := range slices.Sorted(maps.Keys(databases)) {
		if password := databases[name].password; password != nil {
			password.Optional = new(true) // The hop may be what generates it.
			env = append(env, corev1.EnvVar{
				Name:      "PREFLIGHT_PASSWORD_" + strings.ToUpper(name),
				ValueFrom: &corev1.EnvVarSource{SecretKeyRef: password},
			})
		}
	}

	return env
}
