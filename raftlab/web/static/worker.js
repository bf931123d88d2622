// Runs Python, and gives it the messages of the page in their order.
import { loadPyodide } from "./pyodide.mjs";

const base = new URL(".", import.meta.url).href;

async function unpacked(name) {
  const answer = await fetch(base + name);
  return new Uint8Array(await new Response(answer.body.pipeThrough(new DecompressionStream("gzip"))).arrayBuffer());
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
    const request = new XMLHttpRequest();
    request.open("GET", base + name, false);
    request.responseType = "arraybuffer";
    try { request.send(); } catch { /* the status is 0 then */ }
    if (request.status !== 200 || request.response.byteLength !== size) throw new FS.ErrnoError(40); // no network
    node.contents.set(new Uint8Array(request.response));
    node.stream_ops = normal;
  }
  node.stream_ops = { ...normal, open };
}

async function start() {
  const [python, pack] = await Promise.all([loadPyodide({ indexURL: base }), unpacked("raftlab.bin")]);
  let at = pack.indexOf(10) + 1;
  const { packed, later } = JSON.parse(new TextDecoder().decode(pack.subarray(0, at)));
  for (const [name, size] of Object.entries(packed)) write(python.FS, `/library/${name}`, pack.subarray(at, (at += size)));
  for (const [name, size] of Object.entries(later)) writeLater(python.FS, name, size);
  const Host = python.runPython("import sys; sys.path.insert(0, '/library'); from raftlab.web.host import Host; Host");
  self.python = python;
  return Host((answer) => postMessage({ answer, isExtra: true }));
}

// Dropped files are read where they are, and never copied. Each gets a folder, because two can have the same name.
let mounted = 0;
function mount(file) {
  const { FS } = self.python, folder = `/files/${++mounted}`;
  FS.mkdirTree(folder);
  FS.mount(FS.filesystems.WORKERFS, { files: [file] }, folder);
  return `${folder}/${file.name}`;
}

const started = start();
onmessage = async ({ data: { files, ...message } }) => {
  try {
    const host = await started;
    if (files) message.with = [files.map(mount)];
    postMessage({ answer: host.hear(JSON.stringify(message)) });
  } catch (error) {
    postMessage({ failure: String(error.message ?? error) });
  }
};
