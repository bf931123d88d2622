// Runs Python, and gives it the messages of the page in their order.
const base = new URL(".", import.meta.url).href, fromNetwork = fetch;
const loaded = new Map(), language = self.name;
let reason; // of a failure: index.html has a text for each

async function load(name) {
  const answer = await fromNetwork(base + name);
  if (!answer.ok) throw new Error(`${name}: ${answer.status}`);
  return answer;
}

async function unpacked(name, type = "") {
  return new Response((await load(name)).body.pipeThrough(new DecompressionStream("gzip")), { headers: { "Content-Type": type } });
}

async function loadAhead(name) {
  if (!loaded.has(name)) loaded.set(name, await (await load(name)).arrayBuffer());
}

function loadNow(name) {
  const request = new XMLHttpRequest();
  request.open("GET", base + name, false);
  request.responseType = "arraybuffer";
  try { request.send(); } catch { /* the status is 0 then */ }
  return request.status === 200 ? request.response : null;
}

function write(FS, path, bytes) {
  FS.mkdirTree(path.slice(0, path.lastIndexOf("/")));
  FS.writeFile(path, bytes, { canOwn: true });
}

// The file is loaded when Python opens it for the first time.
function writeLater(FS, name, size) {
  const bytes = new Uint8Array(size);
  write(FS, `/library/${name}`, bytes);
  const { node } = FS.lookupPath(`/library/${name}`), normal = node.stream_ops;
  function open() {
    const content = loaded.get(name) ?? loadNow(name);
    if (content?.byteLength !== size) {
      reason = "network";
      throw new FS.ErrnoError(40);
    }
    loaded.set(name, content);
    node.contents.set(new Uint8Array(content));
    node.stream_ops = normal;
  }
  node.stream_ops = { ...normal, open };
}

function cannotLoad(error) {
  reason = error instanceof WebAssembly.CompileError || error instanceof SyntaxError ? "browser" : "network";
  throw error;
}

async function start(address) {
  const isHome = /^#?\/?$/.test(address);
  const [program, boot, { lock, later }, { loadPyodide }, { default: createPyodideModule }, catalog] = await Promise.all([
    WebAssembly.compileStreaming(unpacked("python.bin", "application/wasm")),
    unpacked("boot.bin").then((it) => it.arrayBuffer()),
    load("files.json").then((it) => it.json()),
    import("./pyodide.js"),
    unpacked("runtime.bin", "text/javascript").then(async (it) => import(URL.createObjectURL(await it.blob()))),
    language !== "en" && unpacked(`${language}.bin`).then((it) => it.arrayBuffer()),
    loadAhead("start.bin"),
    isHome || loadAhead("pages.bin"),
  ]).catch(cannotLoad);
  // Pyodide has no option for packed files, and it hangs if it can't load one. So it gets the files from here.
  self.fetch = async (url) => new Response(String(url).endsWith(".zip") ? boot : null);
  WebAssembly.instantiateStreaming = async (_, imports) => ({ module: program, instance: await WebAssembly.instantiate(program, imports) });
  const python = (self.python = await loadPyodide({ indexURL: base, lockFileContents: lock, createPyodideModule, env: { RAFTLAB_LANG: language } }));
  if (catalog) write(python.FS, `/library/assets/languages/${language}.mo`, new Uint8Array(catalog));
  for (const [name, size] of Object.entries(later)) writeLater(python.FS, name, size);
  reportReadErrors(python);
  const host = python.pyimport("raftlab.web.host").Host((answer) => postMessage({ answer, isExtra: true }));
  setTimeout(() => {
    python.runPython("import gc; gc.freeze(); gc.enable()");
    setTimeout(() => loadAhead("pages.bin").then(() => loadAhead("logs.bin")).catch(() => {}), 1000);
  });
  return host;
}

// A browser refuses to read a file that has changed. Its error would end Python, so Python gets an OSError instead.
function reportReadErrors({ FS, ERRNO_CODES }) {
  const operations = FS.filesystems.WORKERFS.stream_ops, { read } = operations;
  operations.read = (...values) => {
    try {
      return read(...values);
    } catch {
      throw new FS.ErrnoError(ERRNO_CODES.EIO);
    }
  };
}

// Dropped files are read where they are, and never copied. Each gets a folder, because two can have the same name.
let mounted = 0;
function mount(file) {
  const { FS } = self.python, folder = `/files/${++mounted}`;
  FS.mkdirTree(folder);
  if (file.isEmptyFolder) FS.mkdir(`${folder}/${file.name}`);
  else FS.mount(FS.filesystems.WORKERFS, { files: [file] }, folder);
  return `${folder}/${file.name}`;
}

let started;
onmessage = async ({ data: { files, ...message } }) => {
  try {
    const host = await (started ??= start(message.open));
    reason = undefined;
    if (files) message.with = [files.map(mount)];
    postMessage({ answer: host.hear(JSON.stringify(message)), reason });
  } catch (error) {
    postMessage({ failure: String(error.message ?? error), reason });
  }
};
