package binding

import (
	"encoding/json"
	"strings"
	"testing"

	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/testing/testfile"
)

// The releases bbbcee83 and 14ee4862 recorded where data is kept as English descriptions. Now it is stored as typed
// JSON. Clusters have both forms, so neither may change.

// The files have what each release records for two published charts: 9.11.4 with its bundled servers, Praefect, Pages
// and LDAP, and 10.3.0 with OpenBao, Sentinels and an external Gitaly.
func TestParseSetLosesNothingOfTheRecordOfAnEarlierRelease(t *testing.T) {
	for _, name := range []string{"bbbcee83-bundled", "bbbcee83-external", "14ee4862-bundled", "14ee4862-external"} {
		t.Run(name, func(t *testing.T) {
			g := NewWithT(t)
			record := []byte(testfile.Text(t, "testdata/"+name+".json"))
			var descriptions map[string]string
			g.Expect(json.Unmarshal(record, &descriptions)).To(Succeed())

			set := ParseSet(record)

			g.Expect(releasedDescriptions(set)).To(Equal(descriptions))
			g.Expect(set.SecretOf(RailsKeys)).To(Equal("gitlab-rails-secret"))
			for id, place := range set.Places {
				fields := id.Name + id.Component + strings.Join(place.Fields(), "")
				g.Expect(fields).NotTo(MatchRegexp(`[ "]`), "%+v has words that were not parsed", id)
			}

			stored, err := json.Marshal(set)
			g.Expect(err).NotTo(HaveOccurred())
			g.Expect(string(stored)).NotTo(ContainSubstring(" "), "the typed form has a description")
			g.Expect(ParseSet(stored)).To(Equal(set), "the set after a round trip through the typed form")
		})
	}
}

func TestEachReleasedDescriptionHasItsStoredForm(t *testing.T) {
	tests := []struct{ key, description, wantJSON string }{
		{
			key:         "rails-keys",
			description: `Secret "a"`,
			wantJSON:    `{"type":"secret","name":"a"}`,
		},
		{
			key:         "registry-storage",
			description: `key "k" of Secret "a"`,
			wantJSON:    `{"type":"secretKey","name":"a","key":"k"}`,
		},
		{
			key:         "registry-storage",
			description: `bucket "a" of the bundled MinIO`,
			wantJSON:    `{"type":"minio","name":"a"}`,
		},
		{
			key:         "registry-storage",
			description: `no storage`,
			wantJSON:    `{"type":"noStorage"}`,
		},
		{
			key:         "volume/a",
			description: `the pod's own disk`,
			wantJSON:    `{"type":"podDisk"}`,
		},
		{
			key:         "volume/a",
			description: `folder "x \"y\"" of the claims "a"`,
			wantJSON:    `{"type":"claimTemplate","name":"a","folder":"x \"y\""}`,
		},
		{
			key:         "volume/a",
			description: `folder "x" of claim "a"`,
			wantJSON:    `{"type":"claim","name":"a","folder":"x"}`,
		},
		{
			key:         "volume/a",
			description: `volume "a"`,
			wantJSON:    `{"type":"volume","name":"a"}`,
		},
		{
			key:         "bucket/lfs",
			description: `no storage`,
			wantJSON:    `{"type":"named","name":"no storage"}`,
		},
		{
			key:         "object-store/pages",
			description: `a local store in "/a"`,
			wantJSON:    `{"type":"localStore","folder":"/a"}`,
		},
		{
			key:         "registry-metadata",
			description: `the database`,
			wantJSON:    `{"type":"inDatabase"}`,
		},
		{
			key:         "registry-metadata",
			description: `the storage`,
			wantJSON:    `{"type":"inStorage"}`,
		},
		{
			key:         "registry-metadata",
			description: `the database if the storage has none`,
			wantJSON:    `{"type":"preferDatabase"}`,
		},
		{
			key:         "gitaly-storage/a",
			description: `pod "a-0"`,
			wantJSON:    `{"type":"pod","name":"a-0"}`,
		},
		{
			key:         "gitaly-storage/a",
			description: `pod "a-0", whose StatefulSet has another name`,
			wantJSON:    `{"type":"renamedPod","name":"a-0"}`,
		},
		{
			key:         "gitaly-storage/a",
			description: `Praefect`,
			wantJSON:    `{"type":"praefect"}`,
		},
		{
			key:         "gitaly-storage/a",
			description: `fd00::1:2305`,
			wantJSON:    `{"type":"address","host":"fd00::1:2305"}`,
		},
		{
			key:         "gitaly-endpoint/a",
			description: `tls://a`,
			wantJSON:    `{"type":"endpoint","host":"a","tls":true}`,
		},
		{
			key:         "praefect-node/a",
			description: `storage "b"`,
			wantJSON:    `{"type":"storage","name":"b"}`,
		},
		{
			key:         "database/main of sidekiq",
			description: `fd00::1:5432/a`,
			wantJSON:    `{"type":"server","host":"fd00::1","port":"5432","database":"a"}`,
		},
		{
			key:         "database/main of sidekiq",
			description: `/run/pg:5432/a`,
			wantJSON:    `{"type":"server","host":"/run/pg","port":"5432","database":"a"}`,
		},
		{
			key:         "database/main in ClickHouse",
			description: `a/b`,
			wantJSON:    `{"type":"server","host":"a","database":"b"}`,
		},
		{
			key:         "database/ci of toolbox",
			description: `the URL in key "k" of Secret "a"`,
			wantJSON:    `{"type":"urlInSecret","name":"a","key":"k"}`,
		},
		{
			key:         "database/ci of toolbox",
			description: `the URL in ConfigMap a, key k`,
			wantJSON:    `{"type":"urlInConfigMap","name":"a","key":"k"}`,
		},
		{
			key:         "database/ci of toolbox",
			description: `the URL in DATABASE_URL`,
			wantJSON:    `{"type":"urlInVariable","name":"DATABASE_URL"}`,
		},
		{
			key:         "redis/queues",
			description: `a:6380/1 with TLS`,
			wantJSON:    `{"type":"server","host":"a","port":"6380","database":"1","tls":true}`,
		},
		{
			key:         "redis/queues",
			description: `m/0 behind the Sentinels a, b`,
			wantJSON:    `{"type":"sentinels","name":"m","database":"0","nodes":"a,b"}`,
		},
		{
			key:         "redis/queues",
			description: `the cluster of a, b`,
			wantJSON:    `{"type":"cluster","nodes":"a,b"}`,
		},
		{
			key:         "ldap-server/main",
			description: `the hosts of "main"`,
			wantJSON:    `{"type":"ldapHosts","name":"main"}`,
		},
		{
			key:         "seal",
			description: `static key "2" in b, rotated from static key "1" in a`,
			wantJSON: `{"type":"seal","name":"2","key":"b","provider":"static",` +
				`"previousName":"1","previousKey":"a"}`,
		},
		{
			key:         "seal",
			description: `awskms key "1"`,
			wantJSON:    `{"type":"seal","name":"1","provider":"awskms"}`,
		},
	}
	for _, tt := range tests {
		t.Run(tt.key+": "+tt.description, func(t *testing.T) {
			g := NewWithT(t)
			record := map[string]string{"format": "2", tt.key: tt.description}

			set := parseDescriptions(record)
			stored, err := json.Marshal(set)

			g.Expect(err).NotTo(HaveOccurred())
			g.Expect(string(stored)).To(HaveSuffix(`"place":` + tt.wantJSON + "}]}"))
			g.Expect(releasedDescriptions(set)).To(Equal(record), "the set, described again")
		})
	}
}

// releasedDescriptions returns the record that release 14ee4862 writes for a set. It reverses parseDescriptions.
func releasedDescriptions(set Set) map[string]string {
	wordings := releasedWordings()
	record := map[string]string{}
	for id, place := range set.Places {
		key := strings.TrimSuffix(string(id.Kind)+"/"+id.releasedName(), "/")
		record[key] = wordings.describe(place)
	}
	if !set.coarse {
		record["format"] = "2"
	}

	return record
}
