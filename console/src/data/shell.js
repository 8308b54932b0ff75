// The state of Cockpit's shell: administrative access, location and theme.
import { useEffect, useState, useSyncExternalStore } from "react";

/** Whether the user has turned on administrative access; null until that is known. */
export function useAdmin() {
    const [admin, setAdmin] = useState(/** @type {boolean | null} */ (null));
    useEffect(() => {
        const superuser = cockpit.dbus(null, { bus: "internal" }).proxy("cockpit.Superuser", "/superuser");
        const update = () => superuser.Current === "init" || setAdmin(superuser.valid && superuser.Current !== "none");
        superuser.wait(update);
        superuser.addEventListener("changed", update);
        return () => superuser.removeEventListener("changed", update);
    }, []);
    return admin;
}

/** @param {() => void} listener */
function onLocationChange(listener) {
    cockpit.addEventListener("locationchanged", listener);
    return () => cockpit.removeEventListener("locationchanged", listener);
}

export function useLocation() {
    useSyncExternalStore(onLocationChange, () => cockpit.location.href);
    return cockpit.location;
}

/** @param {string[]} path @param {object} [options] */
export const href = (path, options) => `#${cockpit.location.encode(path, options)}`;

export function followTheme() {
    const system = matchMedia("(prefers-color-scheme: dark)");
    const update = () => {
        const style = localStorage.getItem("shell:style") ?? "auto";
        document.documentElement.classList.toggle("dark", style === "auto" ? system.matches : style === "dark");
    };
    system.addEventListener("change", update);
    window.addEventListener("storage", update);
    update();
}
