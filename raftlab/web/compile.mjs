// Compiles all modules with the Python that will run them. The site then starts about 2 s sooner.
import fs from "node:fs";
import { pathToFileURL } from "node:url";

const [parts, library, unused, cache] = process.argv.slice(2);
const { loadPyodide } = await import(pathToFileURL(`${parts}/pyodide.mjs`));
const python = await loadPyodide({ indexURL: `${parts}/` });
fs.mkdirSync(cache, { recursive: true });
for (const [name, folder] of Object.entries({ parts, library, cache })) python.mountNodeFS(`/${name}`, folder);
python.globals.set("unused", unused);
python.runPython(`
import hashlib, importlib.util, marshal, os, pathlib, zipfile

def compiled(name, source):
    kept = pathlib.Path("/cache", hashlib.sha256(name.encode() + source).hexdigest())
    if not kept.exists():
        code = compile(source, name, "exec", dont_inherit=True, optimize=2)
        new = kept.with_suffix("." + os.urandom(8).hex())
        new.write_bytes(importlib.util.MAGIC_NUMBER + bytes([1]) + bytes(11) + marshal.dumps(code))
        new.replace(kept)
    return kept.read_bytes()

with zipfile.ZipFile("/lib/python314.zip") as old, zipfile.ZipFile("/parts/python_stdlib.zip", "w") as new:
    for name in old.namelist():
        if name.endswith(".py") and name.split("/")[0].removesuffix(".py") not in unused.split():
            new.writestr(zipfile.ZipInfo(name + "c"), compiled(name, old.read(name)), zipfile.ZIP_DEFLATED)
for path in list(pathlib.Path("/library").rglob("*.py")):
    path.with_suffix(".pyc").write_bytes(compiled(str(path), path.read_bytes()))
    path.unlink()
`);
