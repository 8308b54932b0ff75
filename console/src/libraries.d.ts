// The parts of Cockpit, noVNC and xterm.js that the console uses. They exist in Debian 12 and 13 unless optional.

interface ChannelEnd {
    problem?: string;
    message?: string;
    "exit-status"?: number;
    "exit-signal"?: string;
}

interface CockpitChannel<Data> {
    valid: boolean;
    send(data: Data): void;
    close(problem?: string): void;
    addEventListener(type: "message", listener: (event: Event, data: Data) => void): void;
    addEventListener(type: "close", listener: (event: Event, end: ChannelEnd) => void): void;
}

declare const cockpit: EventTarget & {
    hidden: boolean;
    channel<Data = string>(options: object): CockpitChannel<Data>;
    message(problem: string): string;
    dbus(name: null, options: object): {
        proxy(type: string, path: string): EventTarget & { valid: boolean; Current: string; wait(done: () => void): void };
    };
    location: {
        href: string;
        path: string[];
        options: Record<string, string | string[] | undefined>;
        go(path: string[], options?: object): void;
        replace(path: string[], options?: object): void;
        encode(path: string[], options?: object): string;
    };
};

declare module "*.css" {} // bundled by esbuild

declare module "novnc/core/rfb.js" {
    export default class RFB extends EventTarget {
        constructor(target: HTMLElement, socket: object);
        background: string;
        scaleViewport: boolean;
        sendCtrlAltDel(): void;
    }
}

declare module "xterm" {
    export class Terminal {
        constructor(options: object);
        open(parent: HTMLElement): void;
        write(text: string): void;
        dispose(): void;
        onData?(listener: (text: string) => void): void;
        on?(type: "data", listener: (text: string) => void): void;
    }
}
