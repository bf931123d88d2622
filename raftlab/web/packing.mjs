// Runs packing.py in Pyodide, because compiled modules work only in the Python version that compiled them.
import fs from "node:fs";
import { pathToFileURL } from "node:url";

const [parts, library, cache] = process.argv.slice(2);
const { loadPyodide } = await import(pathToFileURL(`${parts}/pyodide.mjs`));
const python = await loadPyodide({ indexURL: `${parts}/`, env: { RAFTLAB_LANG: "en" } });
fs.mkdirSync(cache, { recursive: true });
for (const [name, folder] of Object.entries({ parts, library, cache })) python.mountNodeFS(`/${name}`, folder);
const run = (name) => python.runPython(fs.readFileSync(new URL(name, import.meta.url), "utf8"));
try {
  run("packs.py");
  python.runPython("booted = list(sys.modules)");
  run("packing.py");
  python.runPython("write_packs(booted)");
} catch (error) {
  console.error(error.message);
  process.exit(1);
}
