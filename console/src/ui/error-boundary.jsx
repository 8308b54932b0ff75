import { Component } from "react";

import { Alert } from "./indicators.jsx";

/**
 * Shows an exception instead of an empty page.
 * @extends {Component<import("react").PropsWithChildren>}
 */
export class ErrorBoundary extends Component {
    state = { error: "" };

    /** @param {unknown} error */
    static getDerivedStateFromError(error) {
        return { error: String(error) };
    }

    render() {
        if (!this.state.error) return this.props.children;
        return <Alert tone="bad" title="This view failed. Reload the page to try again.">{this.state.error}</Alert>;
    }
}
