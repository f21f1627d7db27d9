import { render } from 'preact';

render(<h1>raftdb</h1>, document.body);
