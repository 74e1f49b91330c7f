package gitlabcore_test

import (
	"context"
	"maps"
	"path/filepath"
	"slices"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/portcullis-operator/portcullis/internal/testing/manual"
)

// taskPages is the folder of the pages whose YAML blocks are the recipes.
const taskPages = "../../../docs/gitlab"

// recipe is a row of the table: what a reader does with some sections of a page. It must use all their YAML blocks.
type recipe struct {
	page     string
	sections []string
	// minor replaces the chart's minor version in the gitlab.yaml of "Run GitLab".
	minor string
	// after lists the recipes that the reader follows between "Run GitLab" and this recipe. Each must end quiet too.
	after []recipe
	// editsFirstInstall is true if the reader follows the recipe before the first apply.
	editsFirstInstall bool
	follow            func(context.Context, *reader)
	labels            Labels
}

// steps returns the recipes that a row follows.
func (row recipe) steps() []recipe { return slices.Concat(row.after, []recipe{row}) }

func (row recipe) name() string {
	var titles []string
	for _, step := range row.steps() {
		titles = append(titles, step.sections[len(step.sections)-1])
	}
	return row.page + ": " + strings.Join(titles, "; ")
}

// inTurn returns a row that follows several recipes on one instance, which saves an installation for each.
func inTurn(steps ...recipe) recipe {
	row := steps[len(steps)-1]
	row.after = steps[:len(steps)-1]
	return row
}

func recipeRows() []recipe {
	return slices.Concat(configureRecipes(), networkingRecipes(), openBaoRecipes(), addOnRecipes(), operatingRecipes())
}

// blocksForOtherPrograms lists the sections whose one YAML block the operator never sees, such as the values of
// another chart.
func blocksForOtherPrograms() map[string][]string {
	return map[string][]string{
		"back-to-helm.md": {"Before you begin"},                                 // The tests of changechecks use it.
		"configure.md":    {"Add a Runner"},                                     // test/manual renders it.
		"from-helm.md":    {"Runner", "NGINX", "Envoy Gateway", "cert-manager"}, // test/install renders them.
	}
}

var _ = Describe("The table of recipes", Label("manual", "recipes"), func() {
	It("has a row for each YAML block of the task pages", func() {
		pages, err := filepath.Glob(filepath.Join(taskPages, "*.md"))
		Expect(err).NotTo(HaveOccurred())
		Expect(pages).NotTo(BeEmpty())

		followed := []recipe{prepareInstallation()}
		for _, row := range recipeRows() {
			followed = append(followed, row.steps()...)
		}

		for _, path := range pages {
			page := filepath.Base(path)
			withoutRow := manual.Blocks(GinkgoTB(), path, "yaml")
			for _, section := range blocksForOtherPrograms()[page] {
				Expect(withoutRow[section]).To(HaveLen(1), "the blocks of %q in %s", section, page)
				delete(withoutRow, section)
			}
			for _, row := range followed {
				maps.DeleteFunc(withoutRow, func(section string, _ []string) bool {
					return row.page == page && slices.Contains(row.sections, section)
				})
			}

			Expect(withoutRow).To(BeEmpty(), "sections of %s that no row follows", page)
		}
	})
})

// startFirst keeps ordered specs, which all run in one process, from running on while the other processes are idle.
const startFirst = SpecPriority(1)

var _ = Describe("An hour after a recipe", Label("manual", "recipes"), Ordered, ContinueOnFailure, startFirst, func() {
	var published, later recipeCharts
	var prepared *reader
	BeforeAll(func(ctx context.Context) {
		useRecipeServer()
		published = newRecipeCharts("10.1.2", "10.2.4", "10.3.0")
		later = newRecipeCharts("10.4.1", "10.5.0")

		prepared = newReader(ctx, published)
		prepared.follow(ctx, prepareInstallation())
	})

	for _, row := range recipeRows() {
		It("the instance is quiet, by "+row.name(), row.labels, func(ctx context.Context) {
			available := published
			if row.minor == "10.4" || row.minor == "10.5" {
				available = later
			}
			person := newReader(ctx, available)
			person.copyPreparation(ctx, prepared)
			if row.minor != "" {
				person.file.replace(`minor: "10.3"`, `minor: "`+row.minor+`"`)
			}
			if !row.editsFirstInstall {
				person.apply(ctx)
			}

			for _, step := range row.steps() {
				person.follow(ctx, step)
				person.expectQuietAfterAnHour(ctx)
			}
		})
	}
})
