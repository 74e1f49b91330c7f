package gitlabcore_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/portcullis-operator/portcullis/internal/testing/spec"
)

// The stand-in chart has no user, scheme, Sentinel or Workhorse, so extraResources renders the files of a connection
// in the form of the published chart. To repeat a failure, pass -first-history SEED -histories 1.
var _ = Describe("Whatever the order of the edits during a migration", Label("histories"), func() {
	It("a paused pod gets the files that follow from the current values", Label("slow"), func(ctx context.Context) {
		spec.SideBySide(historySeeds(), func(seed int) {
			random := rand.New(rand.NewPCG(uint64(seed), 2))
			gitlab := migratingWithConnection(ctx, firstConnection())
			log := []string{fmt.Sprintf("seed %d", seed)}

			// The edits wander off, and are then undone in another order, so every seed ends at the first spec.
			edits := drawConnectionEdits(random)
			current := firstConnection()
			for _, edit := range edits {
				if random.IntN(3) == 0 {
					log = append(log, "the operator restarts")
					gitlab.restartOperator()
				}

				current = edit(current)
				log = append(log, fmt.Sprintf("%+v", current))
				gitlab.setValues(ctx, current.values("default"))
				gitlab.reconcile(ctx)

				got := gitlab.configMapData(ctx, "connection-default")
				Expect(got).To(Equal(current.filesForPausedPods()), "%s", strings.Join(log, "\n"))
			}
			Expect(current).To(Equal(firstConnection()))
		})
	})

	It("a paused pod gets a new user only with the Secret that it mounts", Label("guard"), func(ctx context.Context) {
		edited := firstConnection()
		edited.user, edited.passwordSecret = "second", "second"
		gitlab := migratingWithConnection(ctx, edited)
		databaseFile := func() string { return gitlab.configMapData(ctx, "connection-default")["database.yml.erb"] }
		Expect(databaseFile()).To(ContainSubstring("username: gitlab\n"))

		By("following a failover with the old user, after a restart of the operator")
		edited.databaseHost = "standby"
		gitlab.setValues(ctx, edited.values("default"))
		gitlab.restartOperator()
		gitlab.reconcile(ctx)
		Expect(databaseFile()).To(ContainSubstring("username: gitlab\n"))
		Expect(databaseFile()).To(ContainSubstring(`host: "standby"`))

		By("going back to the old Secret")
		edited.passwordSecret = "first"
		gitlab.setValues(ctx, edited.values("default"))
		gitlab.reconcile(ctx)
		Expect(databaseFile()).To(ContainSubstring("username: second\n"))
	})

	It("a renamed webservice's old Workhorse follows Redis too", func(ctx context.Context) {
		gitlab := migratingWithConnection(ctx, firstConnection())
		moved := firstConnection()
		moved.redisHost = "other"

		gitlab.setValues(ctx, moved.values("api"))
		gitlab.reconcile(ctx)

		Expect(gitlab.configMapData(ctx, "connection-default")).To(Equal(moved.filesForPausedPods()))
	})
})

// connection holds the values that reach the files of webservice.
type connection struct {
	databaseHost string
	user         string
	// passwordSecret has the password of the database. It is mounted at the same path, whatever its name.
	passwordSecret string
	// clientCertificate makes the database's file read a path that the old pods do not mount.
	clientCertificate bool
	redisHost         string
	scheme            string
	sentinel          bool
	redisPassword     bool
	// workhorsePort is no part of a connection, so the old pods must keep it.
	workhorsePort int
}

func firstConnection() connection {
	return connection{
		databaseHost:   "db",
		user:           "gitlab",
		passwordSecret: "first",
		redisHost:      "redis",
		scheme:         "redis",
		redisPassword:  true,
		workhorsePort:  8181,
	}
}

// connectionEdit changes one value. Making it a second time undoes it.
type connectionEdit func(connection) connection

// drawConnectionEdits draws some edits, and returns each of them twice, in a random order.
func drawConnectionEdits(random *rand.Rand) []connectionEdit {
	edits := []connectionEdit{
		func(c connection) connection { c.databaseHost = toggle(c.databaseHost, "db", "standby"); return c },
		func(c connection) connection { c.user = toggle(c.user, "gitlab", "gitlap"); return c },
		func(c connection) connection {
			c.passwordSecret = toggle(c.passwordSecret, "first", "second")
			return c
		},
		func(c connection) connection { c.clientCertificate = !c.clientCertificate; return c },
		func(c connection) connection { c.redisHost = toggle(c.redisHost, "redis", "other"); return c },
		func(c connection) connection { c.scheme = toggle(c.scheme, "redis", "rediss"); return c },
		func(c connection) connection { c.sentinel = !c.sentinel; return c },
		func(c connection) connection { c.redisPassword = !c.redisPassword; return c },
		func(c connection) connection { c.workhorsePort = toggle(c.workhorsePort, 8181, 9191); return c },
	}

	const editsPerHistory = 4
	var drawn []connectionEdit
	for _, i := range random.Perm(len(edits))[:editsPerHistory] {
		drawn = append(drawn, edits[i], edits[i])
	}

	random.Shuffle(len(drawn), func(i, j int) { drawn[i], drawn[j] = drawn[j], drawn[i] })
	return drawn
}

// toggle returns the one of two values that is not the current one.
func toggle[T comparable](current, first, second T) T {
	if current == first {
		return second
	}
	return first
}

// filesForPausedPods says what the manual promises: the current connections, unless they need a new file.
// A user whose password is in another Secret needs one.
func (c connection) filesForPausedPods() map[string]string {
	first := firstConnection()
	c.workhorsePort = first.workhorsePort
	if c.passwordSecret != first.passwordSecret {
		c.user = first.user
	}

	files := c.files()
	if c.clientCertificate {
		maps.Copy(files, first.databaseFile())
	}
	return files
}

func (c connection) files() map[string]string {
	files := c.databaseFile()
	files["resque.yml.erb"] = c.railsRedis()
	files["workhorse-config.toml.tpl"] = c.workhorseSettings()
	return files
}

func (c connection) databaseFile() map[string]string {
	text := fmt.Sprintf(`production:
  main:
    username: %s
    password: <%%= File.read('/etc/gitlab/postgres/psql-password').strip.to_json %%>
    host: %q
`, c.user, c.databaseHost)
	if c.clientCertificate {
		text += "    sslmode: verify-ca\n    sslcert: '/etc/gitlab/postgres/ssl/client-certificate.pem'\n"
	}
	return map[string]string{"database.yml.erb": text}
}

func (c connection) railsRedis() string {
	password := ""
	if c.redisPassword {
		password = `:<%= ERB::Util::url_encode(File.read("/etc/gitlab/redis/redis-password").strip) %>@`
	}

	text := fmt.Sprintf("production:\n  url: %s://%s%s:6379/0\n", c.scheme, password, c.redisHost)
	if c.sentinel {
		text += "  sentinels:\n    - host: sentinel\n      port: 26379\n"
	}
	return text
}

func (c connection) workhorseSettings() string {
	text := "[redis]\nDB = 0\n"
	if c.sentinel {
		text += fmt.Sprintf("SentinelMaster = %q\nSentinel = [ \"%s://sentinel:26379\" ]\n", c.redisHost, c.scheme)
	} else {
		text += fmt.Sprintf("URL = \"%s://%s:6379\"\n", c.scheme, c.redisHost)
	}

	if c.redisPassword {
		text += "Password = {% file.Read \"/etc/gitlab/redis/redis-password\" | data.ToJSON %}\n"
	}
	return text + fmt.Sprintf("[[listeners]]\naddr = \":%d\"\n", c.workhorsePort)
}

// values renders the Deployment webservice-NAME, with the files in its ConfigMap connection-NAME.
func (c connection) values(name string) string {
	GinkgoHelper()
	data, err := json.Marshal(c.files())
	Expect(err).NotTo(HaveOccurred())

	configMap := fmt.Sprintf("{apiVersion: v1, kind: ConfigMap, metadata: {name: connection-%s}, data: %s}", name, data)
	volumes := fmt.Sprintf(`
spec:
  template:
    spec:
      volumes:
        - {name: config, configMap: {name: connection-%s}}
        - {name: secrets, secret: {secretName: %s, items: [{key: password, path: postgres/psql-password}]}}
`, name, c.passwordSecret)
	deployment := mergeYAML(railsDeployment("webservice", name, "connection-"+name), volumes)

	return extraResources(configMap, string(deployment))
}

// runningWithConnection returns an instance whose webservice has a pod with the first connection. A new user follows
// the values only if a pod shows that it mounts the right password.
func runningWithConnection(ctx context.Context, version string) *instance {
	GinkgoHelper()
	gitlab := newInstance(ctx, version)
	for _, name := range []string{"first", "second"} {
		passwords := map[string]string{"password": name}
		mustCreate(ctx, &corev1.Secret{ObjectMeta: objectMeta(gitlab.namespace, name), StringData: passwords})
	}
	gitlab.setValues(ctx, firstConnection().values("default"))
	gitlab.install(ctx)

	deployment := &appsv1.Deployment{}
	gitlab.mustGet(ctx, deployment, "webservice-default")
	mustCreate(ctx, gitlab.newPod("web-", deployment.Spec.Template))
	return gitlab
}

// migratingWithConnection returns an instance whose first migrations are running. Its pod has the first connection,
// and the given connection has come with the upgrade.
func migratingWithConnection(ctx context.Context, c connection) *instance {
	GinkgoHelper()
	gitlab := runningWithConnection(ctx, "10.3.0")

	gitlab.setVersion(ctx, "10.4.1")
	gitlab.setValues(ctx, c.values("default"))
	gitlab.reconcileUpToMigration(ctx)
	Expect(gitlab.webservice(ctx).Spec.Paused).To(BeTrue(), "webservice should be paused")
	return gitlab
}
