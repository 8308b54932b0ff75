// A table with search, sorting and pages.
import { useState } from "react";

import { NONE } from "./format.js";

/** @import { ReactNode } from "react" */
/**
 * `value` is what a column is sorted and searched by, and what it shows unless it has `cell`.
 * @template Row
 * @typedef {{title: string, value: (row: Row) => string | number | null | undefined, cell?: (row: Row) => ReactNode}} Column
 */

const PAGE_ROWS = 50;
const collator = new Intl.Collator("en", { numeric: true });

/**
 * @template Row
 * @param {Row[]} rows
 * @param {Column<Row>[]} columns
 * @param {string} search words that must all occur
 * @param {{title: string, sign: number}} order
 */
function select(rows, columns, search, order) {
    const words = search.toLowerCase().split(/\s+/).filter(Boolean);
    const found = rows.filter(row => words.every(word => columns.some(column => {
        const value = column.value(row);
        return typeof value === "string" && value.toLowerCase().includes(word);
    })));
    const key = columns.find(column => column.title === order.title)?.value;
    return key ? found.sort((a, b) => order.sign * collator.compare(String(key(a) ?? ""), String(key(b) ?? ""))) : found;
}

/** @param {{page: number, total: number, onChange: (page: number) => void}} props */
function Pager({ page, total, onChange }) {
    const end = Math.min(total, (page + 1) * PAGE_ROWS);
    return (
        <div className="row end">
            <small role="status">{page * PAGE_ROWS + 1}–{end} of {total}</small>
            <button disabled={page === 0} onClick={() => onChange(page - 1)}>Previous</button>
            <button disabled={end === total} onClick={() => onChange(page + 1)}>Next</button>
        </div>
    );
}

/**
 * @template Row
 * @param {object} props
 * @param {string} props.noun what the rows are, in the plural
 * @param {Row[]} props.rows
 * @param {Column<Row>[]} props.columns
 * @param {(row: Row) => string} [props.rowKey] keeps the focus on a row when the order changes
 * @param {(row: Row) => ReactNode} [props.actions]
 * @param {string} [props.search] the initial search text; without it there is no search field
 * @param {(text: string) => void} [props.onSearch]
 * @param {string} [props.sortBy] a column's title
 * @param {(keys: string[]) => ReactNode} [props.bulk] the actions for the selected rows that match the search; needs `rowKey`
 */
export function Table({ noun, rows, columns, rowKey, actions, search, onSearch, sortBy = "", bulk }) {
    const [marked, setMarked] = useState(/** @type {Set<string>} */ (new Set()));
    const [text, setText] = useState(search ?? "");
    const [order, setOrder] = useState({ title: sortBy, sign: 1 });
    const [wantedPage, setPage] = useState(0);
    const found = select(rows, columns, text, order);
    const page = Math.max(0, Math.min(wantedPage, Math.ceil(found.length / PAGE_ROWS) - 1));
    const direction = order.sign > 0 ? "ascending" : "descending";
    const headings = columns.map(({ title }) => (
        <th key={title} scope="col" aria-sort={title === order.title ? direction : undefined}>
            <button className="plain" onClick={() => setOrder({ title, sign: title === order.title ? -order.sign : 1 })}>
                {title}
            </button>
        </th>
    ));
    const keys = bulk && rowKey ? found.map(rowKey) : [];
    const selected = keys.filter(key => marked.has(key));
    const mark = (/** @type {string} */ label, /** @type {string[]} */ some) => (
        <input type="checkbox" aria-label={`Select ${label}`} checked={some.every(key => marked.has(key))}
            onChange={({ target }) =>
                setMarked(new Set(target.checked ? [...marked, ...some] : [...marked].filter(key => !some.includes(key))))} />
    );
    const body = found.slice(page * PAGE_ROWS, (page + 1) * PAGE_ROWS).map((row, index) => (
        <tr key={rowKey?.(row) ?? index}>
            {columns.map(({ title, value, cell }, column) => (
                <td key={title} data-label={title}>
                    <div>
                        {bulk && rowKey && column === 0 && mark(rowKey(row), [rowKey(row)])}
                        {cell ? cell(row) : value(row) || NONE}
                    </div>
                </td>
            ))}
            {actions && <td className="actions"><div className="row end">{actions(row)}</div></td>}
        </tr>
    ));
    return (
        <>
            {search !== undefined &&
                <div className="row">
                    <input type="search" aria-label={`Search ${noun}`} placeholder={`Search ${noun}`} value={text}
                        onChange={event => { setText(event.target.value); setPage(0); onSearch?.(event.target.value); }} />
                    {keys.length > 0 && <label className="row">{mark(`all ${keys.length}`, keys)}Select all {keys.length}</label>}
                    {selected.length > 0 &&
                        <div className="row" role="group" aria-label="Selection">
                            <small>{selected.length} selected:</small>{bulk?.(selected)}
                        </div>}
                </div>}
            {found.length === 0
                ? <p className="empty">No {noun}{text && " match the search"}.</p>
                : <div className="table">
                    <table aria-label={noun}>
                        <thead><tr>{headings}{actions && <th><span className="unseen">Actions</span></th>}</tr></thead>
                        <tbody>{body}</tbody>
                    </table>
                </div>}
            {found.length > PAGE_ROWS && <Pager page={page} total={found.length} onChange={setPage} />}
        </>
    );
}
