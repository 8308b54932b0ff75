// What the lists in forms offer.
import { useEffect, useState } from "react";

import { bytes, size } from "../ui/format.js";
import { causeOf, parseJson, program, run, twinsite } from "./process.js";
import { listUploads } from "./uploads.js";

/** @typedef {[value: string, text: string][]} Choices */

/** @param {object} options */
async function outputOf(options) {
    const { output, end } = await run(options);
    if (end["exit-status"] !== 0) throw new Error(causeOf(end));
    return output;
}

/** @param {string} name @returns {[string, string]} */
const plain = name => [name, name];

/** @param {(name: string) => boolean} wanted @returns {() => Promise<Choices>} */
const uploads = wanted => async () =>
    (await listUploads()).filter(file => wanted(file.name)).map(file => [file.path, `${file.name} (${bytes(file.bytes)})`]);

/** @satisfies {Record<string, () => Promise<Choices>>} */
const SOURCES = {
    isos: uploads(name => /\.iso$/i.test(name)),
    images: uploads(name => !/\.(iso|pub)$/i.test(name)),
    keys: uploads(name => /\.pub$/i.test(name)),
    async networks() {
        /** @type {{networks: {name: string, vlan: number | null}[]}} */
        const { networks } = parseJson(await outputOf(twinsite(["network", "list"], true)));
        return networks.map(({ name, vlan }) => [name, vlan ? `${name} (VLAN ${vlan})` : name]);
    },
    async bridges() {
        /** @type {{ifname?: string}[]} */
        const links = parseJson(await outputOf(program(["ip", "-json", "link", "show", "type", "bridge"], true))) ?? [];
        return links.flatMap(({ ifname }) => (ifname && !ifname.startsWith("ts-") ? [plain(ifname)] : []));
    },
    async storage() {
        /** @type {{volumes: Volume[]}} */
        const { volumes } = parseJson(await outputOf(twinsite(["volume", "list"], true)));
        return volumes.filter(({ role, vms }) => role === "datastore" || (role === "data" && vms.length === 0))
            .map(({ name, lun, role, size_mib: mib }) =>
                (role === "datastore" ? [lun, `Datastore ${lun}`] : [name, `Unused volume ${name} (${size(mib)})`]));
    },
    async systems() {
        const lines = (await outputOf(program(["virt-install", "--osinfo", "list"], true))).split("\n");
        return lines.map(line => line.split(",")[0]).filter(name => /^[\w.-]+$/.test(name)).map(plain);
    },
};

/** @typedef {keyof typeof SOURCES} ListName */

/** @param {ListName} name @returns {{choices: Choices, error: string, reload: () => Promise<Choices>}} */
export function useList(name) {
    const [state, setState] = useState({ choices: /** @type {Choices} */ ([]), error: "" });
    useEffect(() => {
        SOURCES[name]().then(
            choices => setState({ choices, error: "" }), error => setState({ choices: [], error: error.message }));
    }, [name]);
    async function reload() {
        const choices = await SOURCES[name]();
        setState({ choices, error: "" });
        return choices;
    }
    return { ...state, reload };
}
