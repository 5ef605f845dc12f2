// The script of report.html. The document is part of the file.

import { capitalized } from "./format.js";
import { Report } from "./report.js";

const savedReport = JSON.parse(document.getElementById("document").textContent);
const reportView = new Report();
document.title = `${capitalized(savedReport.result)} · ${savedReport.run.name} · shoal chaos`;
document.querySelector("main").append(reportView.element);
document.querySelector("footer").textContent =
  `Written by shoal ${savedReport.run.shoalVersion}. "shoal chaos check run.json" judges the run again.`;
reportView.update(savedReport);
