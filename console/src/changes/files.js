// Fields that select an uploaded file.

/** @import { Field } from "./change.js" */

/** @param {string} label @returns {Field} */
export const isoField = label =>
    ({ label, option: "--cdrom", list: "isos", none: "None", upload: { label: "Upload an ISO image", accept: ".iso" } });

/** @type {Field} */
export const IMAGE = {
    label: "Disk image", option: "--image", list: "images", none: "None", upload: { label: "Upload a disk image" },
};

/** @type {Field} */
export const SSH_KEY = {
    label: "SSH public key", option: "--ssh-key", list: "keys", none: "None", help: "For cloud-init",
    upload: { label: "Upload a key", accept: ".pub" },
};
