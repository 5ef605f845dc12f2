// The frame of `shoal ui`: it shows the page that the address names, and the state of the cluster.
//
// A page is a class. Its constructor gets { parameters, signal }; the signal is aborted when the
// user leaves. It has an `element`, and update(cluster), which gets the result of summarize(),
// and as `ledAt` the time at which this tab last saw a leader.

import { ActorsPage } from "./actors_page.js";
import { adoptToken, preferNode, Source } from "./api.js";
import { ChaosPage } from "./chaos_page.js";
import { summarize } from "./cluster_model.js";
import { ClusterPage } from "./cluster_page.js";
import { h, render } from "./dom.js";
import { capitalized, duration, sentence } from "./format.js";
import { ObjectList } from "./object_list.js";
import { ObjectPage } from "./object_page.js";
import { badge, empty, notice } from "./widgets.js";

const pages = { cluster: ClusterPage, actors: ActorsPage, object: ObjectList, chaos: ChaosPage };
const byId = (id) => document.getElementById(id);

let cluster = null;
let lastAnswered = null; // the last summary in which a node answered, with its time
let page = null;
let leaving = new AbortController();

// Returns the badge for the top bar, and the banner.
function clusterState() {
  const since =
    lastAnswered && `You see the state of ${duration(Date.now() - lastAnswered.at)} ago.`;
  if (source.error) {
    return [
      badge("muted", "Offline"),
      notice(
        "bad",
        sentence(source.error.message),
        since,
        source.error.status === 0 && " Start it again and open its new link.",
      ),
    ];
  }
  if (!cluster) return [null, null];
  if (!cluster.answered) {
    return [
      badge("bad", "No answer"),
      notice("bad", "No node answers.", since, " ", sentence(cluster.problem)),
    ];
  }
  if (cluster.leader) return [badge("good", "Live"), null];
  const lack = cluster.spare < 0 ? "quorum" : "leader";
  return [
    badge("bad", `No ${lack}`),
    notice(
      "warn",
      "Objects may be out of date.",
      `The cluster has no ${lack}, so they come from the replica of ${cluster.freshest || "one node"}.`,
      " Actors and links are live.",
    ),
  ];
}

function showFrame() {
  if (source.error?.status === 401) {
    leaving.abort();
    page = null;
    render(byId("status"));
    render(byId("banner"));
    byId("page").replaceChildren(
      h(
        "section",
        null,
        h(
          "div.card",
          null,
          empty(
            "This page is locked",
            "Open the link that ",
            h("code", null, "shoal ui"),
            " has printed. Each start has a new one.",
          ),
        ),
      ),
    );
    return;
  }
  const [status, banner] = clusterState();
  render(byId("status"), h("span.quiet.optional", null, cluster?.context), status);
  render(byId("banner"), banner);
  if (!page) return showPage();
  const current = cluster?.answered && !source.error;
  if (cluster) page.update(current ? cluster : { ...(lastAnswered ?? cluster), outdated: true });
}

function showPage() {
  const [path, query] = location.hash.slice(2).split(/\?(.*)/);
  const name = Object.hasOwn(pages, path) ? path : "cluster";
  const parameters = Object.fromEntries(new URLSearchParams(query));
  const Page = name === "object" && parameters.name ? ObjectPage : pages[name];
  leaving.abort();
  leaving = new AbortController();
  page = new Page({ parameters, signal: leaving.signal });
  byId("page").replaceChildren(page.element);
  document.title = `${parameters.name ?? capitalized(name)} · shoal`;
  for (const link of document.querySelectorAll("nav a")) {
    link.ariaCurrent = link.hash === `#/${name}` ? "page" : null;
  }
  showFrame();
}

adoptToken();
const source = new Source(
  "cluster",
  {},
  {
    everyMs: 1500,
    changed() {
      if (!source.error) {
        cluster = { ledAt: cluster?.ledAt, ...summarize(source.value) };
        if (cluster.leader) cluster.ledAt = Date.now();
        if (cluster.answered) lastAnswered = { ...cluster, at: Date.now() };
        preferNode(cluster.freshest);
      }
      showFrame();
    },
  },
);
addEventListener("hashchange", () => {
  adoptToken();
  source.refresh();
  showPage();
  scrollTo(0, 0);
});
showPage();
