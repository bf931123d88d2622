// Runs Python, and gives it the messages of the page in their order.
const base = new URL(".", import.meta.url).href, fromNetwork = fetch;
const loaded = new Map(), language = self.name;
let reason; // This says why Python failed. index.html has a text for each reason.

async function load(name) {
  const answer = await fromNetwork(base + name);
  if (!answer.ok) throw new Error(`${name}: ${answer.status}`);
  return answer;
}

// The browser keeps the unpacked files and Python's memory for the next visit. Without HTTPS, it has no such storage.
// We use its private file system, because Cache Storage reads these files much more slowly.
const site = new URL("..", base), version = base.slice(site.href.length, -1);
const storage = (async () => {
  const top = await navigator.storage.getDirectory();
  return top.getDirectoryHandle(`raftlab ${encodeURIComponent(site.pathname)}`, { create: true });
})().catch(() => {});
const toKeep = new Map(), memoryName = `memory-${language}`;
let trustsKept = true;

async function openKept(name, create) {
  return (await (await storage).getFileHandle(`${version} ${name}`, { create })).createSyncAccessHandle();
}

function checksum(bytes) {
  const words = new Int32Array(bytes.buffer, 0, bytes.length >> 2);
  const mix = (sum, word) => Math.imul((sum << 13) | (sum >>> 19), 0x9e3779b1) ^ word;
  let sum = bytes.length;
  for (let at = 0; at < words.length; at++) sum = mix(sum, words[at]);
  return bytes.subarray(4 * words.length).reduce(mix, sum);
}

// A file begins with a checksum. So we notice damage, for example if a tab was closed while it wrote the file.
async function kept(name) {
  if (!trustsKept) return;
  let file;
  try {
    file = await openKept(name, false);
    const sum = new Int32Array(1), bytes = new Uint8Array(file.getSize() - sum.byteLength);
    file.read(sum);
    file.read(bytes);
    if (bytes.length && sum[0] === checksum(bytes)) return bytes;
  } catch {
    // The file is missing or empty, or another tab has opened it.
  } finally {
    file?.close();
  }
}

async function keepAll() {
  const folder = await storage, files = [...toKeep];
  toKeep.clear();
  for await (const old of folder.keys()) if (!old.startsWith(version)) await folder.removeEntry(old);
  for (const [name, bytes] of files) await keep(name, new Uint8Array(bytes.buffer ?? bytes));
}

// Write the bytes in small pieces, because one large write would freeze the animation.
async function keep(name, bytes, piece = 1 << 19) {
  const file = await openKept(name, true);
  try {
    file.truncate(0);
    file.write(Int32Array.of(checksum(bytes)));
    for (let at = 0; at < bytes.length; at += piece) {
      file.write(bytes.subarray(at, at + piece));
      await new Promise((done) => setTimeout(done, 16));
    }
  } finally {
    file.close();
  }
}

async function unpacked(name) {
  const found = await kept(name);
  if (found) return found;
  const bytes = await new Response((await load(name)).body.pipeThrough(new DecompressionStream("gzip"))).arrayBuffer();
  toKeep.set(name, bytes);
  return bytes;
}

// Pyodide needs much time to link hundreds of OpenGL functions. raftlab uses none of them, so they get the address 0.
function withoutOpenGL(imports) {
  const none = new WebAssembly.Global({ value: "i32", mutable: true }, 0);
  const get = (addresses, name) => (name.startsWith("emscripten_gl") ? none : addresses[name]);
  return { ...imports, "GOT.func": new Proxy(imports["GOT.func"], { get }) };
}

// Python doesn't notice when the browser's stack is full, so deeply nested JSON would end Python.
// msgspec calls these two functions for each level of the JSON. Our versions raise a RecursionError in time.
function limitNesting(imports, { PyErr_SetString, PyExc_RecursionError }, mostLevels = 200) {
  let levels = 0;
  imports.env.Py_LeaveRecursiveCall = () => levels--;
  imports.env.Py_EnterRecursiveCall = () => {
    if (levels === mostLevels) {
      const runtime = self.python._module, text = runtime.stringToNewUTF8("maximum recursion depth exceeded");
      PyErr_SetString(runtime.HEAPU32[PyExc_RecursionError.value >> 2], text);
      runtime._free(text);
      return -1;
    }
    levels++;
    return 0;
  };
}

async function loadAhead(name) {
  if (!loaded.has(name)) loaded.set(name, await (await load(name)).arrayBuffer());
}

function loadNow(name) {
  const request = new XMLHttpRequest();
  request.open("GET", base + name, false);
  request.responseType = "arraybuffer";
  try { request.send(); } catch { /* After a network error, the status is 0. */ }
  return request.status === 200 ? request.response : null;
}

function write(FS, path, bytes) {
  const folder = path.slice(0, path.lastIndexOf("/"));
  if (!FS.analyzePath(folder).exists) FS.mkdirTree(folder); // `mkdirTree` is slow if the folder exists.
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
  const [program, boot, { lock, later, msgspecPath }, { loadPyodide }, runtime, msgspec, catalog, keptMemory] = await Promise.all([
    unpacked("python.bin").then(WebAssembly.compile),
    unpacked("boot.bin"),
    load("files.json").then((it) => it.json()),
    import("./pyodide.js"),
    import("./runtime.js"),
    unpacked("msgspec.bin"),
    language !== "en" && unpacked(`${language}.bin`),
    kept(memoryName),
    loadAhead("start.bin"),
    isHome || loadAhead("pages.bin"),
  ]).catch(cannotLoad);
  // Pyodide can't load compressed files, and it hangs if a download fails. So we give it the files that we have loaded.
  self.fetch = async (url) => new Response(String(url).endsWith(".zip") ? boot : null);
  WebAssembly.instantiateStreaming = async (_, imports) => {
    const instance = await WebAssembly.instantiate(program, withoutOpenGL(imports));
    limitNesting(imports, instance.exports);
    return { module: program, instance };
  };

  // The saved memory has pointers into msgspec's compiled code. We load this code first, so its address is the same at each visit.
  function onRuntimeInitialized() {
    write(this.FS, msgspecPath, new Uint8Array(msgspec));
    this.loadDynamicLibrary(msgspecPath, { nodelete: true }, {});
    // Pyodide expects the objects of its event loop in the memory, but `packing.py` leaves this loop out.
    const expected = this.API.getExpectedKeys;
    this.API.getExpectedKeys = () => expected().slice(0, 3);
  }

  async function startPython(memory) {
    const python = (self.python = await loadPyodide({
      indexURL: base, lockFileContents: lock, env: { RAFTLAB_LANG: language }, _loadSnapshot: memory, _makeSnapshot: !memory,
      createPyodideModule: (settings) => runtime.default(Object.assign(settings, { onRuntimeInitialized })),
    }));
    if (catalog) write(python.FS, `/library/assets/languages/${language}.mo`, new Uint8Array(catalog));
    for (const [name, size] of Object.entries(later)) writeLater(python.FS, name, size);
    reportReadErrors(python);
    python.pyimport("raftlab.web.host").prepare();
    // Python knows nothing about the reader yet, so the saved memory has no files and no progress.
    if (memory) performance.mark("restored");
    else try { toKeep.set(memoryName, python.makeMemorySnapshot()); } catch { /* Without the saved memory, the next start is only slower. */ }
    return python;
  }

  const python = await (keptMemory ? startPython(keptMemory).catch(() => startPython()) : startPython());
  const host = python.pyimport("raftlab.web.host").Host((answer) => postMessage({ answer, isExtra: true }));
  setTimeout(() => {
    python.runPython("import gc; gc.freeze(); gc.enable()");
    setTimeout(() => loadAhead("pages.bin").then(() => loadAhead("logs.bin")).catch(() => {}), 1000);
    setTimeout(() => keepAll().catch(() => {}).then(() => performance.mark("kept")), 300); // Ignore errors, such as a full disk.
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
      throw new FS.ErrnoError(ERRNO_CODES.ESTALE);
    }
  };
}

// Dropped files are never copied. The files of one drop share a folder, because Python joins rotated files only there.
// But if two files have the same name, each file gets its own folder.
let mounted = 0;
function mount(files) {
  if (new Set(files.map((it) => it.name)).size < files.length) return files.flatMap((it) => mount([it]));
  const { FS } = self.python, folder = `/files/${++mounted}`, empty = `/files/${++mounted}`;
  FS.mkdirTree(folder);
  FS.mount(FS.filesystems.WORKERFS, { files: files.filter((it) => !it.isEmptyFolder) }, folder);
  for (const it of files) if (it.isEmptyFolder) FS.mkdirTree(`${empty}/${it.name}`); // `folder` is read-only.
  return files.map((it) => `${it.isEmptyFolder ? empty : folder}/${it.name}`);
}

// A kept file can be the reason why Python didn't start. So try once more, with files from the network.
function startAgain(address) {
  [trustsKept, reason] = [false, undefined];
  return start(address);
}

let started;
onmessage = async ({ data: { files, ...message } }) => {
  try {
    const host = await (started ??= start(message.open).catch(() => startAgain(message.open)));
    reason = undefined;
    if (files) message.with = [mount(files)];
    const begin = performance.now(), answer = host.hear(JSON.stringify(message));
    postMessage({ answer, reason, tookMs: performance.now() - begin });
  } catch (error) {
    postMessage({ failure: String(error.message ?? error), reason });
  }
};
